package io.millrace.queue.window;

import io.millrace.coordinator.Now;
import java.util.ArrayList;
import java.util.List;

/// The records that one fetch takes from a window, in ascending order.
///
/// A record whose deliveries keep failing may be one that kills its consumer, and so fails the
/// records that come with it. From half the delivery limit on, each delivery is therefore half as
/// large as the one before, and the last has one record.
public final class Acquisition {
  private final Runs runs;
  private final KeyOrder keys;
  private final QueuePolicy policy;
  final Lease lease;
  private final Limits limits;
  private final long maxLocks;
  private final List<Acquired> acquired = new ArrayList<>();
  private final List<Run> taken = new ArrayList<>();
  private long limit;
  private long count;
  private boolean isSuspect;
  private boolean isAlone;
  private boolean hasLeftRecords;

  /// What a fetch may take from one partition.
  ///
  /// @param isExact whether `maxRecords` holds even within a batch (KIP-1206)
  /// @param batchSize the size from which an acquired range ends with its batch; 0 for no limit
  /// @param isFirst whether the response has no records of other partitions
  public record Limits(int maxRecords, boolean isExact, int batchSize, boolean isFirst) {}

  /// @param maxLocks the number of acquired records at which the partition gives no more
  Acquisition(
      Runs runs, KeyOrder keys, QueuePolicy policy, Lease lease, Limits limits, long maxLocks) {
    this.runs = runs;
    this.keys = keys;
    this.policy = policy;
    this.lease = lease;
    this.limit = limits.maxRecords;
    this.limits = limits;
    this.maxLocks = maxLocks;
  }

  /// How many more records it may take, apart from the rest of a batch.
  public long room() {
    return Math.max(0, Math.min(limit - count, maxLocks - runs.count(RecordState.ACQUIRED)));
  }

  public long count() {
    return count;
  }

  /// Whether it is the last delivery of a record, which no other may join.
  public boolean isAlone() {
    return isAlone;
  }

  /// Whether it has ended at a ready record that must go with another delivery.
  public boolean hasLeftRecords() {
    return hasLeftRecords;
  }

  /// Locks the ready records of a batch, as far as the limits allow, and returns them.
  public List<Acquired> take(long baseOffset, long lastOffset) {
    List<Acquired> ofBatch = new ArrayList<>(1);
    for (Run run = runs.readyFrom(baseOffset);
        run != null && run.first <= lastOffset;
        run = runs.readyFrom(run.last + 1)) {
      if (!admit(run)) {
        break;
      }
      if (limits.isExact || isSuspect) {
        runs.split(run, run.first + room());
      }
      runs.split(run, lastOffset + 1);
      keys.take(run);
      runs.lock(run, lease);
      run.deliveryCount++;
      count += run.count();
      taken.add(run);
      append(acquired, run, !ofBatch.isEmpty() || !isLastRangeFull());
      append(ofBatch, run, true);
    }
    return ofBatch;
  }

  /// Returns whether a run may join this delivery, and lowers the limit if it is suspect.
  private boolean admit(Run run) {
    QueuePolicy.Retries retries = policy.retries();
    int halvings = run.deliveryCount - retries.suspicionCount(run.wasReleased) + 1;
    boolean isLast = halvings > 0 && run.deliveryCount >= retries.deliveryLimit() - 1;
    if (count == 0 && halvings > 0 && (limits.isFirst || !isLast)) {
      isSuspect = true;
      isAlone = isLast;
      limit =
          Math.clamp(
              isLast ? 1 : run.deliverySize >> Math.min(halvings, Integer.SIZE - 1), 1, limit);
    } else if (isLast || halvings > 0 != isSuspect) {
      limit = count;
      hasLeftRecords = true;
      return false;
    }
    return room() > 0 || !(limits.isExact || isSuspect);
  }

  private boolean isLastRangeFull() {
    return !limits.isExact
        && limits.batchSize > 0
        && !acquired.isEmpty()
        && acquired.getLast().last() - acquired.getLast().first() + 1 >= limits.batchSize;
  }

  private static void append(List<Acquired> ranges, Run run, boolean mayJoin) {
    Acquired before = ranges.isEmpty() ? null : ranges.getLast();
    if (mayJoin
        && before != null
        && before.last() + 1 == run.first
        && before.deliveryCount() == run.deliveryCount) {
      ranges.set(ranges.size() - 1, new Acquired(before.first(), run.last, run.deliveryCount));
    } else {
      ranges.add(new Acquired(run.first, run.last, run.deliveryCount));
    }
  }

  /// Ends the acquisition, starts its locks, and returns its records.
  public List<Acquired> finish(Now now) {
    runs.start(lease, now.nanosIn(policy.locks().duration()));
    if (!isSuspect) {
      taken.forEach(run -> run.deliverySize = (int) Math.min(count, Integer.MAX_VALUE));
    }
    return acquired;
  }
}
