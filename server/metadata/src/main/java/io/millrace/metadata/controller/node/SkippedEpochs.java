package io.millrace.metadata.controller.node;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;

/// Raises the leader epochs of metadata from a backup above those in a broker's logs. Replicas find
/// out where they diverge only if each new epoch is higher than all that they have.
final class SkippedEpochs {
  /// Leaves room for the epochs of brokers that register later.
  private static final int SKIPPED = 10_000;

  /// The records that fit into one entry of the metadata log. The registrations of the other
  /// replicas raise the rest.
  private static final int MAX_RECORDS = 40_000;

  private SkippedEpochs() {}

  /// @param highest the highest epoch in the broker's logs; negative if its metadata is not older
  static List<MetadataRecord> above(long highest, int brokerId, ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    if (highest < 0) {
      return records;
    }
    int floor = (int) Math.min(highest, Integer.MAX_VALUE / 2);
    for (Topic topic : image.topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                if (isTooLow(partition, brokerId, floor) && records.size() < MAX_RECORDS) {
                  records.add(
                      partition.toRecord(topic.id(), index).toBuilder()
                          .leaderEpoch(floor + SKIPPED)
                          .partitionEpoch(partition.partitionEpoch() + 1)
                          .build());
                }
              });
    }
    return records;
  }

  private static boolean isTooLow(Partition partition, int brokerId, int floor) {
    return partition.isOn(brokerId) && partition.leaderEpoch() < floor + SKIPPED / 2;
  }
}
