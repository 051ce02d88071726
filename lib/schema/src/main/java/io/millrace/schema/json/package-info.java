/// JSON Schemas and JSON data.
@NullMarked
package io.millrace.schema.json;

import org.jspecify.annotations.NullMarked;
