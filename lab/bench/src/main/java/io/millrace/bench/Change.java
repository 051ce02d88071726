package io.millrace.bench;

import java.util.Arrays;
import java.util.Locale;

/// By what factor a measure differs between two versions, with a confidence interval.
///
/// The machine's speed drifts by more than versions differ. So each round gives one ratio, of two
/// runs that are close in time. The factor is the geometric mean of these ratios.
///
/// @param low the lower end of the 95 % confidence interval (Student's t, of the logarithms)
/// @param high its upper end. Both ends are NaN after a single round
record Change(double factor, double low, double high) {
  /// The 97.5 % quantiles of Student's t with 1 to 4 degrees of freedom.
  private static final double[] QUANTILES = {12.706, 4.303, 3.182, 2.776};

  /// @param ratios at least one, all positive
  static Change of(double... ratios) {
    double[] logs = Arrays.stream(ratios).map(Math::log).toArray();
    double mean = Arrays.stream(logs).average().orElseThrow();
    if (logs.length == 1) {
      return new Change(Math.exp(mean), Double.NaN, Double.NaN);
    }
    int freedom = logs.length - 1;
    double variance = Arrays.stream(logs).map(log -> (log - mean) * (log - mean)).sum() / freedom;
    double margin = quantile(freedom) * Math.sqrt(variance / logs.length);
    return new Change(Math.exp(mean), Math.exp(mean - margin), Math.exp(mean + margin));
  }

  /// Beyond the table, a series gives the quantile to within 0.5 %.
  private static double quantile(int freedom) {
    return freedom <= QUANTILES.length
        ? QUANTILES[freedom - 1]
        : 1.96 + 2.4 / freedom + 3.0 / freedom / freedom;
  }

  String format() {
    return Double.isNaN(low)
        ? String.format(Locale.ROOT, "%.2f", factor)
        : String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", factor, low, high);
  }
}
