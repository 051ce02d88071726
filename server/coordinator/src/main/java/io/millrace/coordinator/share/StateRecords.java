package io.millrace.coordinator.share;

import io.millrace.coordinator.BatchLimit;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.share.record.ShareSnapshotKey;
import io.millrace.coordinator.share.record.ShareSnapshotValue;
import io.millrace.coordinator.share.record.ShareUpdateKey;
import io.millrace.coordinator.share.record.ShareUpdateValue;
import java.util.ArrayList;
import java.util.List;

/// Builds the records of `__share_group_state`.
final class StateRecords {
  /// An upper bound for the size of a range, with its tagged field.
  private static final int RANGE_BYTES = 32;

  /// An upper bound for a batch with one record, without its group id and ranges.
  private static final int OVERHEAD_BYTES = 256;

  private static final int VERSION = 0;

  private StateRecords() {}

  /// The record that replaces the state.
  static StateRecord snapshot(SharePartitionKey key, StateEpochs epochs, long start, long nowMs) {
    return snapshot(key, epochs, start, StateMarks.NONE, nowMs, -1);
  }

  private static StateRecord snapshot(
      SharePartitionKey key,
      StateEpochs epochs,
      long start,
      StateMarks marks,
      long nowMs,
      long rangesInUpdates) {

    return StateRecord.of(
        snapshotKey(key),
        ShareSnapshotValue.builder()
            .stateEpoch(epochs.stateEpoch())
            .leaderEpoch(epochs.leaderEpoch())
            .startOffset(start)
            .createTimestamp(nowMs)
            .writeTimestamp(nowMs)
            .generation(epochs.generation())
            .rangesInUpdates(rangesInUpdates)
            .lostCount(marks.lostCountField())
            .sparseEnd(marks.sparseEndField())
            .build(),
        VERSION);
  }

  /// Records that repeat the whole state, so that earlier ones can be deleted. The ranges may fill
  /// many batches, so they are updates: a crash after some of them loses nothing.
  static List<StateRecord> restatement(
      SharePartitionKey key,
      StateEpochs epochs,
      DeliveryState state,
      StateMarks marks,
      BatchLimit limit,
      long nowMs) {
    List<StateRecord> records = new ArrayList<>();
    if (state.rangeCount() > 0) {
      records.addAll(
          updates(
              key,
              epochs.leaderEpoch(),
              state.startOffset(),
              state.ranges(),
              StateMarks.NONE,
              limit));
    }
    records.add(
        snapshot(key, epochs, state.startOffset(), marks, nowMs, records.isEmpty() ? -1 : 1));
    return records;
  }

  /// Records that are merged into the state: at least one, and each fits into a batch.
  static List<StateRecord> updates(
      SharePartitionKey key,
      int leaderEpoch,
      long start,
      List<StateRange> ranges,
      StateMarks marks,
      BatchLimit limit) {
    long room = limit.bytes() - OVERHEAD_BYTES - 3L * key.groupId().length();
    int perRecord = (int) Math.max(1, room / RANGE_BYTES);
    List<StateRecord> records = new ArrayList<>(1);
    for (int from = 0; from == 0 || from < ranges.size(); from += perRecord) {
      List<StateRange> some = ranges.subList(from, Math.min(ranges.size(), from + perRecord));
      records.add(update(key, leaderEpoch, start, some, -1, marks));
    }
    return records;
  }

  /// The record that makes the ranges available again, and begins a new generation.
  static StateRecord reopening(SharePartitionKey key, StateEpochs next, List<StateRange> ranges) {
    return update(
        key,
        next.leaderEpoch(),
        DeliveryState.NO_START,
        ranges,
        next.generation(),
        StateMarks.NONE);
  }

  private static StateRecord update(
      SharePartitionKey key,
      int leaderEpoch,
      long start,
      List<StateRange> ranges,
      long generation,
      StateMarks marks) {
    List<ShareUpdateValue.StateBatch> batches = new ArrayList<>(ranges.size());
    for (StateRange range : ranges) {
      batches.add(range.encode(ShareUpdateValue.StateBatch::new));
    }
    return StateRecord.of(
        new ShareUpdateKey(key.groupId(), key.topicId(), key.partition()),
        ShareUpdateValue.builder()
            .leaderEpoch(leaderEpoch)
            .startOffset(start)
            .stateBatches(batches)
            .generation(generation)
            .lostCount(marks.lostCountField())
            .sparseEnd(marks.sparseEndField())
            .build(),
        VERSION);
  }

  static StateRecord tombstone(SharePartitionKey key) {
    return StateRecord.tombstone(snapshotKey(key));
  }

  private static ShareSnapshotKey snapshotKey(SharePartitionKey key) {
    return new ShareSnapshotKey(key.groupId(), key.topicId(), key.partition());
  }
}
