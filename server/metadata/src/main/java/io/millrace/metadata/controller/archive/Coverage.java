package io.millrace.metadata.controller.archive;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Whether the rounds of the brokers together speak for all partitions.
///
/// @param leaders the last reports of the brokers that lead partitions
/// @param gap a partition that no round speaks for, with the reason; empty if there is none
public record Coverage(List<ArchiveWriterRecord> leaders, Optional<String> gap) {
  /// Examines all partitions.
  public static Coverage of(ClusterImage image) {
    Archive archive = image.archive();
    TreeMap<Integer, ArchiveWriterRecord> leaders = new TreeMap<>();
    for (Topic topic : image.topics().all()) {
      Map<Integer, PartitionArchive> archived = archive.of(topic.id());
      for (Map.Entry<Integer, Partition> each : topic.partitions().entrySet()) {
        Partition partition = each.getValue();
        ArchiveWriterRecord writer = archive.writers().get(partition.leader());
        int covered = archived.getOrDefault(each.getKey(), PartitionArchive.NONE).coveredEpoch();
        if (writer == null || writer.completeMs() < 0 || covered != partition.leaderEpoch()) {
          String why =
              partition.hasLeader()
                  ? "has not been uploaded by its leader, broker " + partition.leader()
                  : "has no leader";
          return new Coverage(
              List.of(), Optional.of(topic.name() + "-" + each.getKey() + " " + why));
        }
        leaders.put(partition.leader(), writer);
      }
    }
    return new Coverage(List.copyOf(leaders.values()), Optional.empty());
  }

  /// Adds the records that say how far the archives of deleted topics go. No leader uploads the
  /// rest, so this has to come before the time of the whole archive advances.
  static void markDeleted(ClusterImage image, List<MetadataRecord> records) {
    for (DeletedTopic topic : image.topics().trash().topics().values()) {
      for (int index : topic.topic().partitions().keySet()) {
        PartitionArchive partition = image.archive().of(topic.id(), index);
        if (partition.completeMs() == PartitionArchive.FOLLOWS_LOG) {
          records.add(
              PartitionArchiveRecord.builder()
                  .topicId(topic.id())
                  .partitionId(index)
                  .completeMs(image.archive().completeMsOf(partition))
                  .build());
        }
      }
    }
  }

  /// Returns the state of the archive after `last` has completed a round.
  ///
  /// A transaction is whole in the archive if every leader has captured its log after all markers
  /// were written. Clocks cannot show that order, but the metadata log can: a candidate time is
  /// proposed when the coordinators have reported it, and confirmed when every leader has seen the
  /// proposal before a complete round.
  ///
  /// @param offset that of a record which is committed with the result
  ArchiveRecord advance(ArchiveRecord state, ArchiveWriterRecord last, long offset) {
    if (gap.isPresent()) {
      return state;
    } else if (lowest(last, ArchiveWriterRecord::decidedMs) < 0) {
      // A broker without a backup ends its rounds without uploading.
      return state.toBuilder().completeMs(-1).build();
    }
    ArchiveRecord.Builder next =
        state.toBuilder().completeMs(lowest(last, ArchiveWriterRecord::completeMs));
    if (lowest(last, ArchiveWriterRecord::seenOffset) >= state.candidateOffset()) {
      next.transactionsMs(state.candidateMs())
          .candidateMs(lowest(last, ArchiveWriterRecord::decidedMs))
          .candidateOffset(offset);
    }
    return next.build();
  }

  private long lowest(ArchiveWriterRecord last, ToLongFunction<ArchiveWriterRecord> field) {
    return leaders.stream().mapToLong(field).min().orElse(field.applyAsLong(last));
  }
}
