package io.millrace.coordinator.share;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.MachineFactory;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.RecordSchemas;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.share.record.CoordinatorKey;
import io.millrace.coordinator.share.record.CoordinatorValue;
import io.millrace.coordinator.share.record.ShareSnapshotKey;
import io.millrace.coordinator.share.record.ShareSnapshotValue;
import io.millrace.coordinator.share.record.ShareUpdateKey;
import io.millrace.coordinator.share.record.ShareUpdateValue;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The share partitions of one partition of `__share_group_state`. [ShareStateCommand] lists the
/// requests, and [Pruning] keeps the log short.
public final class ShareStateMachine implements Machine {
  /// The records of `__share_group_state`.
  public static final RecordSchemas SCHEMAS =
      new RecordSchemas() {
        @Override
        public ApiMessage readKey(short type, MessageReader reader) {
          return CoordinatorKey.read(type, CoordinatorKey.highestVersion(type), reader);
        }

        @Override
        public ApiMessage readValue(short type, short version, MessageReader reader) {
          return CoordinatorValue.read(type, version, reader);
        }
      };

  /// The heap size of a share partition without ranges and group id.
  private static final int ENTRY_BYTES = 352;

  final MachineFactory.Context<ShareStateMachine> context;
  final CommittedMetadata metadata;
  final TreeMap<SharePartitionKey, Entry> entries = new TreeMap<>();

  private long heapBytes;
  private long nextOffset;

  /// The records and ranges that were applied since the log was last pruned.
  private long appliedCount;

  /// The stored state of a share partition.
  static final class Entry {
    StateEpochs epochs = StateEpochs.NONE.withGeneration(0);
    DeliveryState state = new DeliveryState();
    StateMarks marks = StateMarks.NONE;

    /// The epoch of the last partition leader that has changed the state. One that has only read it
    /// may have failed before it could compare the state with its log.
    int writerEpoch = -1;

    StateResult toResult(StateEpochs shown, List<StateRange> ranges) {
      return new StateResult(
          ErrorCode.NONE, null, shown, state.startOffset(), state.finishedCount(), ranges, marks);
    }
  }

  public ShareStateMachine(
      MachineFactory.Context<ShareStateMachine> context, CommittedMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  @Override
  public void apply(StateRecord record, Provenance provenance) {
    nextOffset = provenance.offset() + 1;
    appliedCount++;
    SharePartitionKey key =
        switch ((CoordinatorKey) record.key()) {
          case ShareSnapshotKey of ->
              new SharePartitionKey(of.groupId(), of.topicId(), of.partition());
          case ShareUpdateKey of ->
              new SharePartitionKey(of.groupId(), of.topicId(), of.partition());
        };
    // A pruned log may begin with updates. The snapshot or tombstone of their key follows.
    Entry entry = entries.get(key);
    if (entry == null) {
      entry = new Entry();
      entries.put(key, entry);
      heapBytes += heapBytesOf(key);
    }
    heapBytes -= entry.state.heapBytes();
    if (record.value() instanceof ShareSnapshotValue snapshot) {
      apply(entry, snapshot);
    } else if (record.value() instanceof ShareUpdateValue update) {
      appliedCount += update.stateBatches().size();
      apply(entry, update);
    } else {
      entries.remove(key);
      heapBytes -= heapBytesOf(key);
      return;
    }
    heapBytes += entry.state.heapBytes();
  }

  static void apply(Entry entry, ShareSnapshotValue snapshot) {
    long generation = snapshot.generation();
    // Kafka writes leader epoch 0 for a state that no leader has read.
    boolean isUnread = generation == -1 && snapshot.leaderEpoch() == 0;
    entry.epochs =
        new StateEpochs(
            snapshot.stateEpoch(), isUnread ? -1 : snapshot.leaderEpoch(), Math.max(0, generation));
    entry.writerEpoch = entry.epochs.leaderEpoch();
    entry.marks = StateMarks.of(snapshot.lostCount(), snapshot.sparseEnd());
    if (snapshot.rangesInUpdates() == -1) {
      entry.state = new DeliveryState();
    }
    entry.state.startAt(snapshot.startOffset());
    for (ShareSnapshotValue.StateBatch batch : snapshot.stateBatches()) {
      entry.state.merge(
          StateRange.decode(
              batch.firstOffset(),
              batch.lastOffset(),
              batch.deliveryState(),
              batch.deliveryCount(),
              batch.dueMs(),
              batch.deadReason()));
    }
  }

  static void apply(Entry entry, ShareUpdateValue update) {
    if (update.leaderEpoch() > entry.epochs.leaderEpoch()) {
      entry.epochs = entry.epochs.withLeaderEpoch(update.leaderEpoch());
    }
    if (!update.stateBatches().isEmpty() || update.startOffset() > entry.state.startOffset()) {
      entry.writerEpoch = entry.epochs.leaderEpoch();
    }
    entry.marks = entry.marks.max(StateMarks.of(update.lostCount(), update.sparseEnd()));
    long generation = update.generation();
    if (generation != -1) {
      entry.epochs = entry.epochs.withGeneration(generation);
      update
          .stateBatches()
          .forEach(batch -> entry.state.reopen(batch.firstOffset(), batch.lastOffset()));
      return;
    }
    entry.state.startAt(update.startOffset());
    for (ShareUpdateValue.StateBatch batch : update.stateBatches()) {
      entry.state.merge(
          StateRange.decode(
              batch.firstOffset(),
              batch.lastOffset(),
              batch.deliveryState(),
              batch.deliveryCount(),
              batch.dueMs(),
              batch.deadReason()));
    }
  }

  static long heapBytesOf(SharePartitionKey key) {
    return ENTRY_BYTES + HeapSizes.of(key.groupId());
  }

  /// The offset after the last record that was applied.
  long nextOffset() {
    return nextOffset;
  }

  /// The number of records and ranges that were applied since [#resetAppliedCount].
  long appliedCount() {
    return appliedCount;
  }

  void resetAppliedCount() {
    appliedCount = 0;
  }

  @Override
  public void begin(Now now) {}

  /// Drops the state of purged topics at once. [Pruning] would do it minutes later, but a mirror
  /// may copy the topic again meanwhile, with the same id.
  @Override
  public Decision<?> onMetadata(ImageDelta delta, Now now) {
    if (!delta.changesTrash()) {
      return Decision.none();
    }
    return Decision.write(
            entries.keySet().stream()
                .filter(key -> key.isKeptIn(delta.before()) && !key.isKeptIn(delta.after()))
                .map(StateRecords::tombstone)
                .toList())
        .cutAnywhere();
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public Map<SharePartitionKey, StateResult> hardState() {
    TreeMap<SharePartitionKey, StateResult> all = new TreeMap<>();
    entries.forEach(
        (key, entry) -> all.put(key, entry.toResult(entry.epochs, entry.state.ranges())));
    return all;
  }
}
