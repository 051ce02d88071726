/// Tests of the window of a share partition.
@NullMarked
package io.millrace.queue.window;

import org.jspecify.annotations.NullMarked;
