package io.millrace.bench.load;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Measures one of the two Java clients in a separate process. It sends first one record, then as
/// many as possible, then 3,000 a second.
///
/// Usage: `ClientLoad BOOTSTRAP TOPIC own|kafka RECORD-BYTES SECONDS`. Prints milliseconds from the
/// beginning of `main` to the first acknowledgement, records per second, CPU seconds per GB,
/// megabytes of memory, and p50 and p99 of the latency in milliseconds.
public final class ClientLoad {
  private static final int WARM_UP = 500_000;

  private ClientLoad() {}

  public static void main(String[] args) throws Exception {
    long startNs = System.nanoTime();
    byte[] value = new byte[Integer.parseInt(args[3])];
    new SplittableRandom(1).nextBytes(value);
    long secondsNs = Integer.parseInt(args[4]) * 1_000_000_000L;
    try (RecordSender sender = RecordSender.of(args[2].equals("own"), args[0], args[1])) {
      var end = new End();
      sender.send(value, end::note);
      sender.flush();
      double firstMs = (System.nanoTime() - startNs) / 1e6;
      for (int i = 0; i < WARM_UP; i++) {
        sender.send(value, end::note);
      }
      sender.flush();

      double cpuBefore = ProcessUsage.cpuSecondsOf(ProcessHandle.current());
      long beginNs = System.nanoTime();
      long records = 0;
      while (records % 1000 != 0 || System.nanoTime() - beginNs < secondsNs) {
        sender.send(value, end::note);
        records++;
      }
      sender.flush();
      double seconds = (System.nanoTime() - beginNs) / 1e9;
      ProcessUsage usage = ProcessUsage.of(ProcessHandle.current());
      double gigabytes = (double) records * value.length / 1e9;
      long[] latencies = latencies(sender, value, end, secondsNs);
      end.check(1 + WARM_UP + records + latencies.length);
      System.out.printf(
          "%.1f %.0f %.2f %.0f %.3f %.3f%n",
          firstMs,
          records / seconds,
          (usage.cpuSeconds() - cpuBefore) / gigabytes,
          usage.residentBytes() / 1e6,
          Percentiles.of(latencies, 0.5) / 1e6,
          Percentiles.of(latencies, 0.99) / 1e6);
    }
  }

  /// Latencies in nanoseconds, the shortest first.
  private static long[] latencies(RecordSender sender, byte[] value, End end, long secondsNs) {
    int rate = LatencyClient.RECORDS_PER_SECOND;
    long[] latencies =
        Schedule.latencies(
            (int) (rate * secondsNs / 1_000_000_000L),
            rate,
            onEnd ->
                sender.send(
                    value,
                    failure -> {
                      onEnd.run();
                      end.note(failure);
                    }));
    sender.flush();
    // Skips the first second, which is the transition from full load.
    int from = Math.min(rate, latencies.length / 2);
    long[] settled = Arrays.copyOfRange(latencies, from, latencies.length);
    Arrays.sort(settled);
    return settled;
  }

  /// Counts acknowledgements, and keeps a failure.
  private static final class End {
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    void note(@Nullable Throwable reason) {
      if (reason == null) {
        acknowledged.incrementAndGet();
      } else {
        failure.set(reason);
      }
    }

    void check(long atLeast) {
      if (failure.get() != null || acknowledged.get() < atLeast) {
        throw new IllegalStateException("not every record was acknowledged", failure.get());
      }
    }
  }
}
