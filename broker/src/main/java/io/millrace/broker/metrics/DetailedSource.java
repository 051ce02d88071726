package io.millrace.broker.metrics;

import java.io.IOException;

/// A source with series about single partitions, topics, groups or clients, of which there may be
/// more than a page should have. Its totals are written in any case.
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
