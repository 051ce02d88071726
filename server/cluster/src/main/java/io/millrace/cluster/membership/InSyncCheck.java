package io.millrace.cluster.membership;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import java.util.Optional;

/// Says whether a broker has caught up, so that a rolling restart may stop the next one.
public final class InSyncCheck {
  private InSyncCheck() {}

  /// Returns what the broker still lacks, if anything. Replicas that it is only being given do not
  /// count, nor do partitions without a leader, which cannot be copied.
  public static Optional<String> obstacle(ClusterImage image, int broker) {
    int behind = 0;

    for (Topic topic : image.topics().all()) {
      for (Partition partition : topic.partitions().values()) {
        boolean isDue =
            partition.hasLeader() && partition.isOn(broker) && !partition.adding().contains(broker);
        behind += isDue && !partition.isr().contains(broker) ? 1 : 0;
      }
    }
    return behind == 0
        ? Optional.empty()
        : Optional.of("%d replicas of this broker are out of sync.".formatted(behind));
  }
}
