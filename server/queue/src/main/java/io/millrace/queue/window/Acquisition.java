package io.millrace.queue.window;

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
  private final Lease lease;
  private final boolean isExact;
  private final long maxLocks;
  private final List<Acquired> acquired = new ArrayList<>();
  private final List<Run> taken = new ArrayList<>();
  private long limit;
  private long count;
  private boolean isSuspect;

  /// @param isExact whether `maxRecords` holds even within a batch (KIP-1206)
  /// @param maxLocks the number of acquired records at which the partition gives no more
  Acquisition(
      Runs runs,
      KeyOrder keys,
      QueuePolicy policy,
      Lease lease,
      int maxRecords,
      boolean isExact,
      long maxLocks) {
    this.runs = runs;
    this.keys = keys;
    this.policy = policy;
    this.lease = lease;
    this.limit = maxRecords;
    this.isExact = isExact;
    this.maxLocks = maxLocks;
  }

  /// How many more records it may take, apart from the rest of a batch.
  public long room() {
    return Math.max(0, Math.min(limit - count, maxLocks - runs.count(RecordState.ACQUIRED)));
  }

  public long count() {
    return count;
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
      if (isExact || isSuspect) {
        runs.split(run, run.first + room());
      }
      runs.split(run, lastOffset + 1);
      keys.take(run);
      runs.lock(run, lease);
      run.deliveryCount++;
      count += run.count();
      taken.add(run);
      append(ofBatch, run);
      append(acquired, run);
    }
    return ofBatch;
  }

  /// Returns whether a run may join this delivery, and lowers the limit if it is suspect.
  private boolean admit(Run run) {
    QueuePolicy.Retries retries = policy.retries();
    int halvings = run.deliveryCount - retries.suspicionCount() + 1;
    boolean isLast = halvings > 0 && run.deliveryCount >= retries.deliveryLimit() - 1;
    if (count == 0 && halvings > 0) {
      isSuspect = true;
      limit =
          Math.clamp(
              isLast ? 1 : run.deliverySize >> Math.min(halvings, Integer.SIZE - 1), 1, limit);
    } else if (isLast || halvings > 0 != isSuspect) {
      limit = count;
      return false;
    }
    return room() > 0 || !(isExact || isSuspect);
  }

  private static void append(List<Acquired> ranges, Run run) {
    Acquired before = ranges.isEmpty() ? null : ranges.getLast();
    if (before != null
        && before.last() + 1 == run.first
        && before.deliveryCount() == run.deliveryCount) {
      ranges.set(ranges.size() - 1, new Acquired(before.first(), run.last, run.deliveryCount));
    } else {
      ranges.add(new Acquired(run.first, run.last, run.deliveryCount));
    }
  }

  /// Ends the acquisition, and returns its records.
  public List<Acquired> finish() {
    if (!isSuspect) {
      taken.forEach(run -> run.deliverySize = (int) Math.min(count, Integer.MAX_VALUE));
    }
    return acquired;
  }

  /// Takes back the records that are still locked, because they were not sent.
  public void undo() {
    for (Run run : lease.runs()) {
      run.deliveryCount--;
      keys.offer(run);
    }
  }
}
