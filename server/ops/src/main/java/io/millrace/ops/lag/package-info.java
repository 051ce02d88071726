/// Measures and explains the lag of consumer groups. Start at [LagReport].
@NullMarked
package io.millrace.ops.lag;

import org.jspecify.annotations.NullMarked;
