/// Selects partitions, and resolves positions such as `-1h` to offsets.
@NullMarked
package io.millrace.ops.offset;

import org.jspecify.annotations.NullMarked;
