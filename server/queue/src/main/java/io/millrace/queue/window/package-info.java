/// The unfinished records of one share partition, as a state machine without IO, locks or clock.
/// Start at [Window].
@NullMarked
package io.millrace.queue.window;

import org.jspecify.annotations.NullMarked;
