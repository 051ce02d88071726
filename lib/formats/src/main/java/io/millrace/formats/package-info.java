/// Formats for keys and values that have a schema in a registry. Start at
/// [io.millrace.formats.SchemaFormats].
@NullMarked
package io.millrace.formats;

import org.jspecify.annotations.NullMarked;
