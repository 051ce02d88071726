/// JSON Schema.
@NullMarked
package io.millrace.schema.json;

import org.jspecify.annotations.NullMarked;
