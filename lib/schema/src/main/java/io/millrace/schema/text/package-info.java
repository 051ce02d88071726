/// JSON and plain text that are safe to print on a terminal.
@NullMarked
package io.millrace.schema.text;

import org.jspecify.annotations.NullMarked;
