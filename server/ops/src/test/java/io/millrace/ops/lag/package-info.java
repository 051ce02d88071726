/// Tests of lag.
@NullMarked
package io.millrace.ops.lag;

import org.jspecify.annotations.NullMarked;
