@NullMarked
package io.millrace.checker.queue;

import org.jspecify.annotations.NullMarked;
