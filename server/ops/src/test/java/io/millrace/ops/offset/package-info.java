@NullMarked
package io.millrace.ops.offset;

import org.jspecify.annotations.NullMarked;
