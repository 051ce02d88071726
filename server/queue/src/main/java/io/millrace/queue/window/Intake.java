package io.millrace.queue.window;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.coordinator.share.StateRange;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.GroupKeys;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Takes records from the log into a window, within its limits. It knows which offsets have not
/// been read yet, and holds back those whose delivery time has not come.
final class Intake {
  private static final int RESTORED_RANGE_BYTES = 112;

  private final Runs runs;
  private final KeyOrder keys;
  private final Schedule schedule = new Schedule();

  /// The unfinished offsets that have not been read from the log, including all future ones.
  final OffsetSet unread = new OffsetSet();

  /// The stored delivery counts and backoffs of unread offsets, by first offset.
  private final TreeMap<Long, StateRange> restored = new TreeMap<>();

  /// Records below this offset may be unfinished out of order on purpose. The distance from one of
  /// them says nothing about the work in flight.
  private long sparseEnd;

  /// No scheduled record is below this offset.
  private long droppedEnd;

  Intake(Runs runs, KeyOrder keys) {
    this.runs = runs;
    this.keys = keys;
  }

  void allowSparse(long end) {
    sparseEnd = Math.max(sparseEnd, end);
  }

  long sparseEnd() {
    return sparseEnd;
  }

  void restore(StateRange range) {
    restored.put(range.first(), range);
  }

  /// Takes those of the records that have not been read before.
  void admit(Found found, int bytesPerRecord, Now now) {
    unread.forEach(
        found.first(),
        found.last(),
        (first, last) -> admit(first, last, found, bytesPerRecord, now));
  }

  private void admit(long first, long last, Found found, int bytesPerRecord, Now now) {
    long offset = first;
    while (offset <= last) {
      StateRange known = restoredAt(offset, last);
      long dueMs = Math.max(known.dueMs(), found.dueMs());
      if (known.deliveryCount() == 0 && dueMs > now.wallMs()) {
        allowSparse(offset + 1);
        schedule.add(dueMs, offset, found.key(), bytesPerRecord);
      } else {
        Run run = new Run(offset, Math.min(last, known.last()), found.key(), bytesPerRecord);
        run.deliveryCount = known.deliveryCount();
        run.dueMs = dueMs > now.wallMs() ? dueMs : 0;
        run.deliverySize = (int) Math.min(known.last() - known.first() + 1, Integer.MAX_VALUE);
        add(run);
      }
      offset = known.last() + 1;
    }
  }

  /// The stored state of the offsets from `offset` on, as far as it is the same.
  private StateRange restoredAt(long offset, long last) {
    Map.Entry<Long, StateRange> floor = restored.floorEntry(offset);
    if (floor != null && floor.getValue().last() >= offset) {
      return floor.getValue();
    }
    Long next = restored.higherKey(offset);
    return StateRange.fresh(offset, next == null ? last : Math.min(last, next - 1));
  }

  private void add(Run run) {
    runs.add(run);
    keys.offer(run);
  }

  /// Notes that all offsets below `end` have been read.
  void markRead(long end) {
    unread.remove(0, end - 1);
    while (!restored.isEmpty() && restored.firstKey() < end) {
      StateRange range = Objects.requireNonNull(restored.pollFirstEntry()).getValue();
      if (range.last() >= end) {
        restored.put(end, range.over(end, range.last()));
      }
    }
  }

  /// Forgets all records below `offset` that are not in the window.
  void dropBelow(long offset) {
    markRead(offset);
    if (offset > droppedEnd) {
      droppedEnd = offset;
      schedule.removeBelow(offset);
    }
  }

  /// Moves scheduled records that are due into the window, as far as it has room. Returns whether
  /// there were any.
  boolean admitDue(QueuePolicy.Limits limits, Now now) {
    int before = schedule.size();
    while (schedule.nextDueMs() <= now.wallMs() && exhausted(limits) == null) {
      add(schedule.removeNext());
    }
    return schedule.size() < before;
  }

  private @Nullable ConfigKey<?> exhausted(QueuePolicy.Limits limits) {
    if (runs.count() >= limits.records()) {
      return GroupKeys.SHARE_PARTITION_MAX_UNFINISHED_RECORDS;
    }
    return runs.bytes() >= limits.bytes() ? GroupKeys.SHARE_PARTITION_MAX_UNFINISHED_BYTES : null;
  }

  /// Whether the distance from the oldest unfinished record is limited, as in Kafka.
  boolean isByDistance(QueuePolicy.Limits limits, long startOffset) {
    return limits.isByDistance() && startOffset >= sparseEnd && runs.dead().isEmpty();
  }

  /// The setting whose limit keeps further records from being read; null if none does.
  @Nullable ConfigKey<?> fullLimit(QueuePolicy.Limits limits, long startOffset) {
    if (isByDistance(limits, startOffset) && unread.first() - startOffset >= limits.locks()) {
      return GroupKeys.SHARE_PARTITION_MAX_RECORD_LOCKS;
    }
    return schedule.size() >= limits.scheduled()
        ? GroupKeys.SHARE_PARTITION_MAX_SCHEDULED_RECORDS
        : exhausted(limits);
  }

  int scheduledCount() {
    return schedule.size();
  }

  long nextDueMs() {
    return schedule.nextDueMs();
  }

  long heapBytes() {
    return schedule.heapBytes()
        + (long) OffsetSet.RANGE_BYTES * unread.rangeCount()
        + (long) RESTORED_RANGE_BYTES * restored.size();
  }
}
