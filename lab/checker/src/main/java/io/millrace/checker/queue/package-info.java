/// Finds errors of a share group in the history of what its clients did and saw. Start at
/// [QueueChecker].
@NullMarked
package io.millrace.checker.queue;

import org.jspecify.annotations.NullMarked;
