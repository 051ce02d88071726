/// A share partition at its leader: [SharePartition] connects a window to the log, the share
/// coordinator, the dead-letter topic and the clock. [SharePartitions] holds those of a broker.
@NullMarked
package io.millrace.queue.partition;

import org.jspecify.annotations.NullMarked;
