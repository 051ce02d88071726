package io.millrace.bench.raw;

/// The percentiles that are reported of [Latencies].
public enum Percentile {
  P50("p50", 0.5),
  P90("p90", 0.9),
  P99("p99", 0.99),
  P999("p99.9", 0.999);

  private final String label;
  private final double share;

  Percentile(String label, double share) {
    this.label = label;
    this.share = share;
  }

  public String label() {
    return label;
  }

  double share() {
    return share;
  }
}
