/// Converts keys and values with schemas in a registry to JSON and back. Start at [Schemas]. No
/// other package refers to Avro, so Avro is not loaded until a schema is needed.
@NullMarked
package io.millrace.schema;

import org.jspecify.annotations.NullMarked;
