package io.millrace.queue.partition;

import io.millrace.coordinator.Now;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.Config;
import io.millrace.queue.window.QueueCounters;
import java.util.function.BiFunction;

/// What the share partitions of a broker have in common.
///
/// @param groupSettings returns the effective settings of a group in an image
public record QueueServices(
    Host host,
    CommittedMetadata metadata,
    BiFunction<ClusterImage, String, Config> groupSettings,
    StateStore states,
    DeadLetterSink deadLetters,
    QueueMemory memory,
    QueueCounters counters) {

  Now now() {
    return new Now(host.clock().wallMs(), host.clock().nanos());
  }
}
