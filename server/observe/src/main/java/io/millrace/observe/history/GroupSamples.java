package io.millrace.observe.history;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import java.util.Map;
import java.util.TreeMap;

/// Picks the state of each group from the metrics of a node.
final class GroupSamples implements Exposition {
  /// The state of a group at one step.
  static final class Sample {
    long lag;

    /// The age of the oldest unread record; -1 if it is unknown.
    double seconds = -1;

    long members;
    boolean isQueue;

    /// The sum of the committed offsets, by topic.
    final Map<String, Long> committed = new TreeMap<>();
  }

  private final Map<String, Sample> samples = new TreeMap<>();
  private String metric = "";

  /// The samples by group.
  Map<String, Sample> all() {
    return samples;
  }

  @Override
  public void gauge(String name, String help) {
    metric = name;
  }

  @Override
  public void counter(String name, String help) {
    metric = name;
  }

  @Override
  public void summary(String name, String help) {
    metric = name;
  }

  @Override
  public void sample(Labels labels, long value) {
    switch (metric) {
      case "kafka_consumergroup_members" -> of(labels).members = value;
      case "kafka_consumergroup_current_offset_sum" ->
          of(labels).committed.put(labels.namesAndValues().get(3), value);
      case "kafka_consumergroup_lag_sum" -> of(labels).lag += value;
      case "millrace_queue_lag" -> {
        of(labels).lag += value;
        of(labels).isQueue = true;
      }
      default -> sample(labels, (double) value);
    }
  }

  @Override
  public void sample(Labels labels, double value) {
    if (metric.equals("millrace_group_lag_seconds")) {
      of(labels).seconds = Math.max(of(labels).seconds, value);
    }
  }

  /// The group is the first label of these metrics.
  private Sample of(Labels labels) {
    return samples.computeIfAbsent(labels.namesAndValues().get(1), _ -> new Sample());
  }

  @Override
  public void total(Labels labels, long count, double sum) {}
}
