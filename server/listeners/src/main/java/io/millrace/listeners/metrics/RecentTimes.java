package io.millrace.listeners.metrics;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.ReentrantLock;

/// A histogram of the durations in the last one to two minutes, for quantiles. They are accurate to
/// a sixteenth.
final class RecentTimes {
  private static final long WINDOW_NANOS = 60_000_000_000L;

  /// Each power of two is divided into this many equal steps.
  private static final int STEPS = 8;

  /// Times are counted in microseconds, up to 2^36: 19 hours.
  private static final int BUCKETS = 34 * STEPS;

  /// @param before the counts of the window before this one
  private record Window(long beginNanos, AtomicIntegerArray counts, AtomicIntegerArray before) {}

  private final ReentrantLock lock = new ReentrantLock();

  /// Replaced under the lock.
  private volatile Window window;

  RecentTimes(long nowNanos) {
    window = new Window(nowNanos, empty(), empty());
  }

  private static AtomicIntegerArray empty() {
    return new AtomicIntegerArray(BUCKETS);
  }

  void add(long nanos, long nowNanos) {
    at(nowNanos).counts.incrementAndGet(bucket(nanos / 1000));
  }

  private Window at(long nowNanos) {
    Window known = window;
    return nowNanos - known.beginNanos < WINDOW_NANOS ? known : next(nowNanos);
  }

  private Window next(long nowNanos) {
    lock.lock();
    try {
      long age = nowNanos - window.beginNanos;
      if (age >= WINDOW_NANOS) {
        window = new Window(nowNanos, empty(), age < 2 * WINDOW_NANOS ? window.counts : empty());
      }
      return window;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the quantiles in milliseconds, in the order of `shares`; NaN if there are no samples.
  double[] quantiles(long nowNanos, double... shares) {
    Window recent = at(nowNanos);
    long[] counts = new long[BUCKETS];
    long all = 0;
    for (int i = 0; i < BUCKETS; i++) {
      counts[i] = (long) recent.counts.get(i) + recent.before.get(i);
      all += counts[i];
    }
    double[] quantiles = new double[shares.length];
    for (int i = 0; i < shares.length; i++) {
      quantiles[i] = all == 0 ? Double.NaN : quantile(counts, (long) Math.ceil(shares[i] * all));
    }
    return quantiles;
  }

  private static double quantile(long[] counts, long rank) {
    long passed = 0;
    int bucket = 0;
    for (; bucket < counts.length - 1; bucket++) {
      passed += counts[bucket];
      if (passed >= rank) {
        break;
      }
    }
    return (lowest(bucket) + lowest(bucket + 1)) / 2000.0;
  }

  /// Below [#STEPS] each microsecond has a bucket of its own.
  static int bucket(long micros) {
    if (micros < STEPS) {
      return (int) Math.max(0, micros);
    }
    int exponent = 63 - Long.numberOfLeadingZeros(micros);
    int step = (int) (micros >>> (exponent - 3)) - STEPS;
    return Math.min(BUCKETS - 1, (exponent - 2) * STEPS + step);
  }

  /// The shortest time that belongs to a bucket, in microseconds.
  static long lowest(int bucket) {
    int exponent = bucket / STEPS + 2;
    return bucket < STEPS ? bucket : (long) (STEPS + bucket % STEPS) << (exponent - 3);
  }
}
