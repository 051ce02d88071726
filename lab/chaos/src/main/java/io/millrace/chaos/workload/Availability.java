package io.millrace.chaos.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;

/// The time of the last acknowledgement for each partition of the plain producers, and the gaps
/// between acknowledgements.
public final class Availability {
  /// Shorter gaps are not recorded, because they are the producers' normal send interval.
  public static final long NOTED_NS = 100_000_000;

  /// A time during which no record of a partition was acknowledged.
  record Gap(int key, long fromNs, long toNs) {}

  private final AtomicLongArray lastNs;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<Gap> gaps = new ArrayList<>();

  public Availability(int keys) {
    lastNs = new AtomicLongArray(keys);
  }

  /// Called by one thread at a time for each partition.
  void acknowledged(int key, long nowNs) {
    long before = lastNs.getAndSet(key, nowNs);
    if (before != 0 && nowNs - before > NOTED_NS) {
      lock.lock();
      try {
        gaps.add(new Gap(key, before, nowNs));
      } finally {
        lock.unlock();
      }
    }
  }

  /// The time of the last acknowledgement, or 0.
  public long lastNs(int key) {
    return lastNs.get(key);
  }

  /// The longest gap of a partition that overlaps with the given time, in nanoseconds. At most
  /// [#NOTED_NS] if there is no longer one.
  public long longestNs(int key, long fromNs, long toNs) {
    lock.lock();
    try {
      long longest = NOTED_NS;
      for (Gap gap : gaps) {
        if (gap.key() == key && gap.fromNs() < toNs && gap.toNs() > fromNs) {
          longest = Math.max(longest, gap.toNs() - gap.fromNs());
        }
      }
      return longest;
    } finally {
      lock.unlock();
    }
  }
}
