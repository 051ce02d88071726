@NullMarked
package io.millrace.ops.text;

import org.jspecify.annotations.NullMarked;
