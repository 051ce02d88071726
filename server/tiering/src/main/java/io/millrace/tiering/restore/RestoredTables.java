package io.millrace.tiering.restore;

import io.millrace.host.Entropy;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TableEpoch;
import io.millrace.metadata.table.Position;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The tables that a restore brings back. They name no archive, so the new cluster continues them
/// in copies.
record RestoredTables(Backup backup, Entropy entropy) {
  /// The table of a topic, without the records that the restored topic lacks or has aborted.
  Optional<TableRecord> of(RestorePlan.RestoredTopic topic, Uuid newId) {
    return backup.image().tables().ofTopic(topic.topic().id()).map(each -> cut(each, topic, newId));
  }

  /// A table is cut at the first transaction that the restore aborts, and reads the later records
  /// again. Some may be gone by then, and rows do not name their producers, so all are named.
  void noteUnreadRows(RestorePlan.RestoredTopic topic, Config broker) {
    TableRecord table = backup.image().tables().ofTopic(topic.topic().id()).orElse(null);
    if (table == null) {
      return;
    }
    String ifPaused =
        TopicConfigs.effective(broker, topic.settings()).get(TopicKeys.TABLE_ENABLE)
            ? ""
            : ". The table is paused: set table.enable=true";
    for (TableRecord.TablePartition each : table.partitions()) {
      PartitionArchive restored = topic.partitions().get(each.index());
      long from = agreedEnd(table, each.index(), restored);
      long read = each.epochs().stream().mapToLong(TableEpoch::endOffset).max().orElse(0);
      long to = Math.min(read, restored.restored().end());
      if (from < to) {
        backup
            .findings()
            .note(
                "Topic '%s' has a table that lacks the rows of partition %d, offsets %d to %d, where a transaction was open. It reads these records again. Of those that are compacted or deleted, only %s has the rows%s"
                    .formatted(
                        topic.topic().name(),
                        each.index(),
                        from,
                        to - 1,
                        table.location(),
                        ifPaused));
      }
    }
  }

  private TableRecord cut(TableRecord table, RestorePlan.RestoredTopic topic, Uuid newId) {
    List<TableRecord.TablePartition> partitions = new ArrayList<>();
    long lowest = table.cutOffset() < 0 ? Long.MAX_VALUE : table.cutOffset();
    for (TableRecord.TablePartition each : table.partitions()) {
      long end = agreedEnd(table, each.index(), topic.partitions().get(each.index()));
      partitions.add(Position.of(each).cutAt(end).toRecord(each.index()));
      lowest = partitions.getLast().equals(each) ? lowest : Math.min(lowest, end);
    }
    return renewed(table)
        .topicId(newId)
        .topic(topic.topic().name())
        .partitions(partitions)
        .cutOffset(lowest == Long.MAX_VALUE ? -1 : lowest)
        .build();
  }

  /// The offset up to which the restored partition has what the old one had.
  private long agreedEnd(TableRecord table, int index, PartitionArchive restored) {
    List<Undone> earlier = backup.image().archive().of(table.topicId(), index).restored().undone();
    return restored.restored().undone().stream()
        .filter(each -> earlier.stream().noneMatch(old -> old.firstOffset() == each.firstOffset()))
        .mapToLong(Undone::firstOffset)
        .reduce(restored.restored().end(), Math::min);
  }

  /// The tables of deleted topics, if everything is restored.
  List<TableRecord> withoutTopics(RestorePlan plan) {
    Set<Uuid> restored =
        plan.topics().stream().map(each -> each.topic().id()).collect(Collectors.toSet());
    return backup.image().tables().byId().values().stream()
        .filter(_ -> backup.choice().topics().isEmpty())
        .filter(each -> !each.isDropped() && !restored.contains(each.topicId()))
        .map(each -> renewed(each).build())
        .toList();
  }

  /// The old archive may be this cluster's, if the backup is of one that was restored from it. Two
  /// tables would then own one folder, and sweep each other's files.
  private TableRecord.Builder renewed(TableRecord table) {
    return table.toBuilder()
        .id(new Uuid(entropy.nextLong(), entropy.nextLong()))
        .archive(Uuid.ZERO);
  }
}
