@NullMarked
package io.millrace.checker;

import org.jspecify.annotations.NullMarked;
