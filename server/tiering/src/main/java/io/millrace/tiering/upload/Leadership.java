package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.protocol.Uuid;
import io.millrace.replication.LedPartition;

/// A partition in one leader epoch. The controller accepts changes only from the current one.
record Leadership(Uuid topicId, int partition, int leaderEpoch) {
  static Leadership of(LedPartition led) {
    return new Leadership(led.topicId(), led.name().partition(), led.leaderEpoch());
  }

  PartitionArchive archiveIn(Archive catalog) {
    return catalog.of(topicId, partition);
  }

  /// Begins a change of the partition's archive.
  PartitionArchiveRecord.Builder change() {
    return PartitionArchiveRecord.builder()
        .topicId(topicId)
        .partitionId(partition)
        .leaderEpoch(leaderEpoch);
  }
}
