/// Connects share groups to the cluster: the calls to share coordinators, their upkeep, dead-letter
/// topics, and metrics.
@NullMarked
package io.millrace.queue.state;

import org.jspecify.annotations.NullMarked;
