package io.millrace.bench.load;

/// Exact order statistics over sorted arrays.
public final class Percentiles {
  private Percentiles() {}

  /// The smallest value that is not below this share of all values (nearest rank).
  ///
  /// @param sorted ascending, not empty
  /// @param share over 0, at most 1
  public static long of(long[] sorted, double share) {
    int rank = (int) Math.ceil(share * sorted.length);
    return sorted[Math.max(1, rank) - 1];
  }

  /// The middle value, or the mean of the two middle ones.
  public static double median(double[] sorted) {
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
