package io.millrace.observe.history;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import java.util.Map;

/// Picks the lag of each group from the metrics of a node.
final class GroupLags implements Exposition {
  private final Map<History.Key, Double> values;
  private String metric = "";

  GroupLags(Map<History.Key, Double> values) {
    this.values = values;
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
    sample(labels, (double) value);
  }

  @Override
  public void sample(Labels labels, double value) {
    switch (metric) {
      case "kafka_consumergroup_lag_sum", "millrace_queue_lag" ->
          values.merge(key(labels, "lag-records"), value, Double::sum);
      case "millrace_group_lag_seconds" ->
          values.merge(key(labels, "lag-seconds"), value, Math::max);
      default -> {}
    }
  }

  /// The group is the first label of these metrics.
  private static History.Key key(Labels labels, String name) {
    return new History.Key(History.Kind.GROUP, labels.namesAndValues().get(1), -1, name);
  }

  @Override
  public void total(Labels labels, long count, double sum) {}
}
