package io.millrace.broker.telemetry;

import io.millrace.broker.metrics.Exposition;
import io.millrace.broker.metrics.Labels;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.host.Clock;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The latest metrics that each client has pushed. They are shown until the client ends, or misses
/// its next pushes.
final class ClientMetrics implements MetricSource {
  private static final int MOST_CLIENTS = 1_000;

  /// Of all clients together.
  private static final int MOST_SAMPLES = 100_000;

  /// How many pushes a client may miss.
  private static final int MISSED = 3;

  /// Metrics of Kafka's clients begin with this, which says nothing here.
  private static final String COMMON = "org.apache.kafka.";

  private final Clock clock;

  /// The one that has pushed last is at the end.
  private final Map<Uuid, Pushed> clients = new LinkedHashMap<>();

  /// The samples of all clients.
  private int count;

  /// @param endNs when it is not shown any more
  private record Pushed(
      String clientId, List<PushedMetrics.Sample> samples, long atNs, long endNs) {}

  ClientMetrics(Clock clock) {
    this.clock = clock;
  }

  /// Whether a client pushes again before half of its interval is over.
  synchronized boolean isTooEarly(Uuid client, int intervalMs) {
    Pushed last = clients.get(client);
    return last != null && clock.nanos() - last.atNs < intervalMs * 500_000L;
  }

  synchronized void put(
      Uuid client, String clientId, List<PushedMetrics.Sample> samples, int intervalMs) {
    long now = clock.nanos();
    forget(client);
    clients.put(
        client, new Pushed(clientId, samples, now, now + intervalMs * (MISSED * 1_000_000L)));
    count += samples.size();
    while (clients.size() > MOST_CLIENTS || count > MOST_SAMPLES) {
      forget(clients.keySet().iterator().next());
    }
  }

  synchronized void forget(Uuid client) {
    Pushed gone = clients.remove(client);
    count -= gone == null ? 0 : gone.samples.size();
  }

  private synchronized Map<Uuid, Pushed> current() {
    long now = clock.nanos();
    List<Uuid> silent = new ArrayList<>();
    clients.forEach(
        (client, pushed) -> {
          if (pushed.endNs - now < 0) {
            silent.add(client);
          }
        });
    silent.forEach(this::forget);
    return new LinkedHashMap<>(clients);
  }

  private record Line(Labels labels, double value) {}

  @Override
  public void writeTo(Exposition page) throws IOException {
    TreeMap<String, List<Line>> metrics = new TreeMap<>();
    current()
        .forEach(
            (id, client) -> {
              for (PushedMetrics.Sample sample : client.samples) {
                metrics
                    .computeIfAbsent(name(sample.name()), _ -> new ArrayList<>())
                    .add(new Line(labels(id, client, sample), sample.value()));
              }
            });
    for (Map.Entry<String, List<Line>> metric : metrics.entrySet()) {
      String help = "Pushed by clients.";
      if (metric.getKey().endsWith("_total")) {
        page.counter(metric.getKey(), help);
      } else {
        page.gauge(metric.getKey(), help);
      }
      for (Line line : metric.getValue()) {
        page.sample(line.labels, line.value);
      }
    }
  }

  /// A name that no metric of a node has.
  private static String name(String pushed) {
    String own = pushed.startsWith(COMMON) ? pushed.substring(COMMON.length()) : pushed;
    return "kafka_client_" + word(own);
  }

  private static String word(String text) {
    return text.replaceAll("[^a-zA-Z0-9]", "_");
  }

  private static Labels labels(Uuid id, Pushed client, PushedMetrics.Sample sample) {
    TreeMap<String, String> all = new TreeMap<>();
    sample.common().forEach((name, value) -> all.put(word(name), value));
    sample.own().forEach((name, value) -> all.put(word(name), value));
    all.put("client_id", client.clientId);
    all.put("client_instance_id", id.toString());
    List<String> namesAndValues = new ArrayList<>();
    all.forEach(
        (name, value) -> {
          // Prometheus keeps names with two underscores for itself.
          boolean isName = !name.isEmpty() && !Character.isDigit(name.charAt(0));
          if (isName && !name.startsWith("__")) {
            namesAndValues.add(name);
            namesAndValues.add(value);
          }
        });
    return Labels.of(namesAndValues.toArray(String[]::new));
  }
}
