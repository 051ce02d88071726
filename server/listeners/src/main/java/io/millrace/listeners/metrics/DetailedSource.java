package io.millrace.listeners.metrics;

import java.io.IOException;

/// A source with per-partition, per-topic, per-group or per-client series, which may be too many
/// for a page. Its totals are always written.
public interface DetailedSource extends MetricSource {
  /// Returns how many such series there are, or a little more.
  long countSeries(Exposition page) throws InterruptedException;

  /// Writes the totals, and at most `maxSeries` others. Returns how many were left out.
  long writeTo(Exposition page, long maxSeries) throws IOException, InterruptedException;

  @Override
  default void writeTo(Exposition page) throws IOException, InterruptedException {
    writeTo(page, Long.MAX_VALUE);
  }
}
