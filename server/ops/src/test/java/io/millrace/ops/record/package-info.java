@NullMarked
package io.millrace.ops.record;

import org.jspecify.annotations.NullMarked;
