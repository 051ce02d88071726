package io.millrace.tiering;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.ArchiveRecord;
import java.time.Instant;
import java.util.List;

/// Records that a partition has lost on its disks, and that an earlier state of the backup may
/// have. The backup keeps that state until an operator gives the records up.
public record OpenLoss(String topic, ArchiveRecord.LogLoss entry) {
  /// The losses of topics that exist or can be undeleted.
  public static List<OpenLoss> in(ClusterImage image) {
    return image.archive().state().losses().stream()
        .filter(each -> !each.isGivenUp())
        .flatMap(
            each ->
                image.topics().findKept(each.topicId()).stream()
                    .map(topic -> new OpenLoss(topic.name(), each)))
        .toList();
  }

  /// A sentence for the operator.
  public String describe() {
    return "%s-%d has lost offsets %d to %d on its disks. A restore with --until %s has what the backup had of them"
        .formatted(
            topic,
            entry.partitionId(),
            entry.firstOffset(),
            entry.lastOffset(),
            Instant.ofEpochMilli(entry.savedMs()));
  }
}
