package io.millrace.listeners.metrics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes some metrics twice, also under the names that the dashboards of Grafana's own integration
/// expect. The samples of a small metric are kept until it ends. The source of a large one writes
/// it twice by itself ([#namesOf]).
public final class GrafanaNames implements Exposition {
  private static final List<String> PER_SECOND =
      List.of(
          "kafka_server_brokertopicmetrics_",
          "kafka_server_replicamanager_isr",
          "kafka_controller_controllerstats_");

  private static final Map<String, String> OTHERS =
      Map.of(
          "jvm_memory_used_bytes", "jvm_memory_bytes_used",
          "jvm_memory_committed_bytes", "jvm_memory_bytes_committed",
          "jvm_memory_max_bytes", "jvm_memory_bytes_max",
          "kafka_consumergroup_lag", "kafka_consumergroup_uncommitted_offsets");

  private final Exposition page;
  private @Nullable Alias open;

  private record Sample(Labels labels, double value) {}

  private record Alias(String name, String help, boolean isCounter, List<Sample> samples) {}

  public GrafanaNames(Exposition page) {
    this.page = page;
  }

  private static Optional<String> alias(String metric) {
    if (metric.endsWith("_total") && PER_SECOND.stream().anyMatch(metric::startsWith)) {
      return Optional.of(metric.substring(0, metric.length() - "_total".length()) + "persec");
    }
    return Optional.ofNullable(OTHERS.get(metric));
  }

  private static boolean isLarge(String metric) {
    return metric.startsWith(Traffic.PREFIX) || metric.startsWith("kafka_consumergroup_");
  }

  @Override
  public List<String> namesOf(String metric) {
    return alias(metric)
        .filter(_ -> isLarge(metric))
        .map(name -> List.of(metric, name))
        .orElse(List.of(metric));
  }

  private void begin(String metric, String help, boolean isCounter) throws IOException {
    end();
    open =
        alias(metric)
            .filter(_ -> !isLarge(metric))
            .map(name -> new Alias(name, help, isCounter, new ArrayList<>()))
            .orElse(null);
  }

  /// Writes the last metric again, if it has another name.
  public void end() throws IOException {
    Alias done = open;
    open = null;
    if (done == null) {
      return;
    }
    if (done.isCounter) {
      page.counter(done.name, done.help);
    } else {
      page.gauge(done.name, done.help);
    }
    for (Sample sample : done.samples) {
      page.sample(sample.labels, sample.value);
    }
  }

  @Override
  public void counter(String metric, String help) throws IOException {
    begin(metric, help, true);
    page.counter(metric, help);
  }

  @Override
  public void gauge(String metric, String help) throws IOException {
    begin(metric, help, false);
    page.gauge(metric, help);
  }

  @Override
  public void summary(String metric, String help) throws IOException {
    begin(metric, help, false);
    page.summary(metric, help);
  }

  private void note(Labels labels, double value) {
    if (open != null) {
      open.samples.add(new Sample(labels, value));
    }
  }

  @Override
  public void sample(Labels labels, long value) throws IOException {
    note(labels, (double) value);
    page.sample(labels, value);
  }

  @Override
  public void sample(Labels labels, double value) throws IOException {
    note(labels, value);
    page.sample(labels, value);
  }

  @Override
  public void total(Labels labels, long count, double sum) throws IOException {
    page.total(labels, count, sum);
  }
}
