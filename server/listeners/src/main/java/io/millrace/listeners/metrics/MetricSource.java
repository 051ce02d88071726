package io.millrace.listeners.metrics;

import java.io.IOException;

/// A source of metrics.
@FunctionalInterface
public interface MetricSource {
  /// Writes the current values. No two sources write metrics of the same name.
  void writeTo(Exposition page) throws IOException, InterruptedException;
}
