package io.millrace.tiering.restore;

import io.millrace.coordinator.RecordSchemas;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.record.LegacyOffsetCommitKey;
import io.millrace.coordinator.group.record.LegacyOffsetCommitValue;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.share.ShareStartReplay;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.coordinator.share.record.ShareSnapshotKey;
import io.millrace.coordinator.share.record.ShareSnapshotValue;
import io.millrace.coordinator.share.record.ShareUpdateKey;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.segment.LogSlice;
import io.millrace.tiering.read.ArchivedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the offsets of groups from the backup of the coordinators' topics. Members, and what a
/// share group has finished after its start offset, end with the cluster.
///
/// Offsets are taken as of the restored time. A later commit may stand for work whose results were
/// not backed up any more. Each instance is used once.
final class SavedOffsets {
  private static final String OFFSETS = "__consumer_offsets";
  private static final String SHARE_STATE = "__share_group_state";

  /// A pruned log begins with a copy of its state, which is written in far less than this time.
  private static final long MAX_PRUNING_MS = 60_000;

  private final Backup backup;
  private final long restoredMs;
  private final Map<Key, Value> values = new LinkedHashMap<>();
  private final Map<Key, ShareStartReplay> shareStates = new HashMap<>();

  /// The topics that are restored. A deleted one may have had the name of one of them.
  private final Map<Uuid, String> names = new HashMap<>();

  /// When the last extent with gaps so far was written, or the log was pruned. Only records from
  /// before then can have replaced others.
  private long compactedMs;

  /// Whether the pruned log that is being read begins before the restored time.
  private boolean hasTimelyStart;

  private record Key(String group, boolean isShareGroup, String topic, int partition) {}

  /// @param topicId zero if the commit does not say
  /// @param isUncertain whether its key has only later commits, and compaction may have removed the
  ///   earlier ones
  private record Value(long offset, String metadata, Uuid topicId, boolean isUncertain) {}

  SavedOffsets(Backup backup) {
    this.backup = backup;
    this.restoredMs = backup.restoredMs() < 0 ? Long.MAX_VALUE : backup.restoredMs();
  }

  /// Returns the offsets in these topics. None is beyond the end of its restored partition.
  List<RestoredOffset> in(List<RestorePlan.RestoredTopic> topics)
      throws IOException, InterruptedException {
    topics.forEach(each -> names.put(each.topic().id(), each.topic().name()));
    replay(OFFSETS, GroupMachine.SCHEMAS);
    replay(SHARE_STATE, ShareStateMachine.SCHEMAS);
    Map<String, RestorePlan.RestoredTopic> byName = new HashMap<>();
    topics.forEach(each -> byName.put(each.topic().name(), each));
    List<RestoredOffset> offsets = new ArrayList<>();
    underRestoredNames()
        .forEach(
            (key, value) -> {
              RestorePlan.RestoredTopic topic = byName.get(key.topic);
              if (topic != null && key.partition < topic.partitions().size() && value.offset >= 0) {
                PartitionArchive restored = topic.partitions().get(key.partition);
                if (value.isUncertain) {
                  backup
                      .findings()
                      .gap(
                          "Group '%s' reads topic '%s' from its start: the backup no longer has the group's offsets of that time"
                              .formatted(key.group, key.topic));
                }
                offsets.add(
                    RestoredOffset.builder()
                        .groupId(key.group)
                        .isShareGroup(key.isShareGroup)
                        .topic(key.topic)
                        .partition(key.partition)
                        .offset(
                            value.isUncertain
                                ? restored.start()
                                : Math.min(value.offset, restored.restored().end()))
                        .metadata(value.metadata)
                        .build());
              }
            });
    return offsets;
  }

  /// A topic may have been in the trash at the restored time, or have had another name. Its offsets
  /// are then stored under another name too.
  private Map<Key, Value> underRestoredNames() {
    Map<Key, Value> renamed = new LinkedHashMap<>();
    values.forEach(
        (key, value) -> {
          String name = value.topicId.isZero() ? key.topic : names.get(value.topicId);
          if (name != null) {
            renamed.merge(
                new Key(key.group, key.isShareGroup, name, key.partition),
                value,
                (other, own) ->
                    other.isUncertain || (!own.isUncertain && name.equals(key.topic))
                        ? own
                        : other);
          }
        });
    return renamed;
  }

  private void replay(String name, RecordSchemas schemas) throws IOException, InterruptedException {
    Uuid id = backup.image().topic(name).map(Topic::id).orElse(Uuid.ZERO);
    for (Map.Entry<Integer, PartitionArchive> each : backup.image().archive().of(id).entrySet()) {
      Salvage salvage = new Salvage(backup, each.getValue());
      // A second attempt repeats the records before the damage, and ends with the same values.
      var _ = salvage.read(archive -> replay(archive, schemas));
      if (name.equals(SHARE_STATE) && each.getValue().start() > 0 && !hasTimelyStart) {
        backup
            .findings()
            .gap(
                "Some share groups may have no offsets: %s-%d was pruned after the restored time. Check them with 'millrace group lag'"
                    .formatted(name, each.getKey()));
      }
      salvage.report(
          name + "-" + each.getKey(),
          Long.MAX_VALUE,
          ". Some groups may have earlier offsets, or none");
    }
  }

  private boolean replay(PartitionArchive archive, RecordSchemas schemas)
      throws IOException, InterruptedException {
    long end = archive.end();
    ArchivedLog log =
        new ArchivedLog(
            new PartitionCut(backup, archive).endingAt(end, end, false), backup.downloads());
    compactedMs = -1;
    hasTimelyStart = false;
    for (long offset = archive.start(); offset < end; ) {
      long from = offset;
      BatchCursor batch = RecordBatches.over(backup.await(() -> log.readCommitted(from, end)));
      noteGaps(log, from, end);
      offset = end;
      while (batch.next()) {
        if (archive.start() > 0 && batch.baseOffset() <= archive.start()) {
          compactedMs = Math.max(compactedMs, batch.maxTimestamp() + MAX_PRUNING_MS);
          hasTimelyStart = batch.maxTimestamp() <= restoredMs;
        }
        apply(batch, archive.start(), schemas);
        offset = batch.nextOffset();
      }
    }
    return true;
  }

  /// Looks for removed records among the next batches, as they are stored.
  private void noteGaps(ArchivedLog log, long from, long end)
      throws IOException, InterruptedException {
    try (LogSlice slice = backup.await(() -> log.read(from, Integer.MAX_VALUE, end))) {
      ByteBuffer batches = ByteBuffer.allocate(slice.sizeInBytes());
      if (batches.hasRemaining()) {
        slice.file().read(batches, 0);
      }
      long expected = from;
      for (BatchCursor batch = RecordBatches.over(batches.flip());
          batch.next();
          expected = batch.nextOffset()) {
        if (batch.baseOffset() > expected || batch.recordCount() <= batch.lastOffsetDelta()) {
          Extent extent = log.archive().extents().get(log.archive().indexOf(expected));
          compactedMs = Math.max(compactedMs, extent.stored().createdMs());
        }
      }
    }
  }

  private void apply(BatchCursor batch, long start, RecordSchemas schemas) throws IOException {
    try (RecordCursor record = batch.records(DecompressionLimit.UNLIMITED)) {
      while (record.next()) {
        ByteBuffer key = record.key();
        // Only the transactions that are restored are left, whatever the clock said.
        boolean isLate = !batch.isTransactional() && record.timestamp() > restoredMs;
        if (key != null && record.offset() >= start) {
          apply(key, record.value(), isLate ? record.timestamp() : -1, schemas);
        }
      }
    } catch (RuntimeException e) {
      throw new IOException(
          "the offsets of groups in the backup cannot be read: " + e.getMessage(), e);
    }
  }

  /// The keys of offsets and of share state are the types 0 and 1 of their topics.
  ///
  /// @param lateMs the time of a record from after the restored time; otherwise -1
  private void apply(
      ByteBuffer rawKey, @Nullable ByteBuffer rawValue, long lateMs, RecordSchemas schemas) {
    short type = rawKey.getShort();
    Key key = type > 1 ? null : keyOf(schemas.readKey(type, new MessageReader(rawKey.slice())));
    if (key == null || (lateMs >= 0 && (values.containsKey(key) || lateMs > compactedMs))) {
      return;
    }
    boolean isLate = lateMs >= 0;
    if (rawValue == null) {
      values.remove(key);
      shareStates.remove(key);
      return;
    }
    short version = rawValue.getShort();
    ApiMessage value = schemas.readValue(type, version, new MessageReader(rawValue.slice()));
    if (value instanceof OffsetCommitValue commit) {
      values.put(key, new Value(commit.offset(), commit.metadata(), commit.topicId(), isLate));
    } else if (value instanceof LegacyOffsetCommitValue commit) {
      values.put(key, new Value(commit.offset(), commit.metadata(), Uuid.ZERO, isLate));
    } else {
      long start = shareStates.computeIfAbsent(key, _ -> new ShareStartReplay()).apply(value);
      // A pruned log may begin with updates that lack the start offset.
      if (start >= 0 || value instanceof ShareSnapshotValue) {
        values.put(key, new Value(start, "", Uuid.ZERO, isLate));
      }
    }
  }

  private @Nullable Key keyOf(ApiMessage key) {
    if (key instanceof OffsetCommitKey commit) {
      return new Key(commit.group(), false, commit.topic(), commit.partition());
    } else if (key instanceof LegacyOffsetCommitKey commit) {
      return new Key(commit.group(), false, commit.topic(), commit.partition());
    } else if (key instanceof ShareSnapshotKey state) {
      return shareKey(state.groupId(), state.topicId(), state.partition());
    }
    return key instanceof ShareUpdateKey state
        ? shareKey(state.groupId(), state.topicId(), state.partition())
        : null;
  }

  private @Nullable Key shareKey(String group, Uuid topicId, int partition) {
    String topic = names.get(topicId);
    return topic == null ? null : new Key(group, true, topic, partition);
  }
}
