package io.millrace.bench.raw;

import io.millrace.bench.load.Percentiles;
import java.util.Arrays;

/// The latencies of a run. Each counts from when its request was due, so a stall of the broker
/// counts for all requests that it delays.
public final class Latencies {
  private final long[] samplesNs;
  private int count;

  /// Keeps the first `capacity` samples. It never grows, because that would pause the load.
  Latencies(long capacity) {
    samplesNs = new long[Math.toIntExact(capacity)];
  }

  void add(long latencyNs) {
    if (count < samplesNs.length) {
      samplesNs[count++] = latencyNs;
    }
  }

  int count() {
    return count;
  }

  public double milliseconds(Percentile percentile) {
    if (count == 0) {
      throw new IllegalStateException("no latency was measured");
    }
    Arrays.sort(samplesNs, 0, count);
    return Percentiles.of(Arrays.copyOf(samplesNs, count), percentile.share()) / 1e6;
  }
}
