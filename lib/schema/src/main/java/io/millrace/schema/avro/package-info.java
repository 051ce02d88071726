/// Avro schemas and data.
@NullMarked
package io.millrace.schema.avro;

import org.jspecify.annotations.NullMarked;
