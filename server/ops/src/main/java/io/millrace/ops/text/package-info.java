/// Times, units and YAML, as users read and write them.
@NullMarked
package io.millrace.ops.text;

import org.jspecify.annotations.NullMarked;
