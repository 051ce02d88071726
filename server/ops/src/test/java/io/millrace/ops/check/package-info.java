@NullMarked
package io.millrace.ops.check;

import org.jspecify.annotations.NullMarked;
