package io.millrace.bench.load;

import java.util.concurrent.locks.LockSupport;

/// Sends records at a fixed rate, regardless of their outcome (open loop).
final class Schedule {
  private Schedule() {}

  /// Sends a record.
  interface Send {
    /// Blocks only if too many records are in flight.
    ///
    /// @param onEnd run when the record is acknowledged, or has failed
    void send(Runnable onEnd);
  }

  /// Sends records. Returns their latencies in nanoseconds, in send order; the array is complete
  /// once all sends have completed.
  ///
  /// Latency is counted from when a record was due, not from when it was sent. So a stall of the
  /// broker counts for all records that it delays.
  static long[] latencies(int count, int perSecond, Send record) {
    long[] latencies = new long[count];
    long startNs = System.nanoTime();
    for (int i = 0; i < count; i++) {
      int index = i;
      long dueNs = startNs + i * 1_000_000_000L / perSecond;
      await(dueNs);
      record.send(() -> latencies[index] = System.nanoTime() - dueNs);
    }
    return latencies;
  }

  /// Waits until `System.nanoTime` reaches `dueNs`.
  static void await(long dueNs) {
    for (long now = System.nanoTime(); now < dueNs; now = System.nanoTime()) {
      LockSupport.parkNanos(dueNs - now);
    }
  }
}
