package io.millrace.listeners.metrics;

import java.io.IOException;
import java.util.List;

/// Receives metrics: first a name and type, then its samples.
///
/// ```java
/// page.gauge("kafka_topic_partitions", "Number of partitions of a topic.");
/// page.sample(Labels.of("topic", "fruit"), 3);
/// ```
public interface Exposition {
  /// Begins a metric that only grows while the process runs. By convention its name ends in
  /// `_total`.
  void counter(String metric, String help) throws IOException;

  /// Begins a metric that goes up and down.
  void gauge(String metric, String help) throws IOException;

  /// Begins a metric with quantiles, whose samples also have a count and a sum.
  void summary(String metric, String help) throws IOException;

  /// The names under which a metric with many samples is to be written, one after the other.
  default List<String> namesOf(String metric) {
    return List.of(metric);
  }

  default void sample(long value) throws IOException {
    sample(Labels.NONE, value);
  }

  void sample(Labels labels, long value) throws IOException;

  void sample(Labels labels, double value) throws IOException;

  /// The count and the sum of a summary.
  void total(Labels labels, long count, double sum) throws IOException;
}
