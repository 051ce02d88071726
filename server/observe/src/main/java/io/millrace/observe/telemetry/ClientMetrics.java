package io.millrace.observe.telemetry;

import io.millrace.coordinator.HeapSizes;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.request.Notices;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The latest metrics that each client has pushed. They are shown until the client terminates or
/// misses its next pushes. If space runs out, the client with the oldest push is evicted.
final class ClientMetrics implements DetailedSource {
  private static final int MAX_CLIENTS = 1_000;

  /// The heap of a sample without its name and labels.
  private static final int SAMPLE_BYTES = 200;

  /// How many pushes a client may miss.
  private static final int MISSED = 3;

  /// The common prefix of Kafka's client metrics, which adds nothing here.
  private static final String COMMON = "org.apache.kafka.";

  private static final String HELP = "Pushed by clients.";

  private final Clock clock;

  /// Ordered by last push, the most recent last.
  private final Map<Uuid, Pushed> clients = new LinkedHashMap<>();

  /// The samples of each client by the name of their metric, as a page lists them.
  private final TreeMap<String, Map<Uuid, List<PushedMetrics.Sample>>> byMetric = new TreeMap<>();

  private final long maxBytes;
  private final Notices notices;
  private long heapBytes;

  /// The samples of all clients.
  private long count;

  /// @param metrics the names of its metrics
  /// @param endNs when it expires
  private record Pushed(
      String clientId, List<String> metrics, int count, long heapBytes, long atNs, long endNs) {}

  /// @param maxBytes the heap for the samples of all clients
  ClientMetrics(Clock clock, long maxBytes) {
    this.clock = clock;
    this.maxBytes = maxBytes;
    this.notices = new Notices(clock);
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
    Set<String> names = new TreeSet<>();
    for (PushedMetrics.Sample sample : samples) {
      String name = name(sample.name());
      names.add(name);
      byMetric
          .computeIfAbsent(name, _ -> new LinkedHashMap<>(2))
          .computeIfAbsent(client, _ -> new ArrayList<>(1))
          .add(sample);
    }
    long bytes =
        heapBytes(samples)
            + names.stream().mapToLong(name -> SAMPLE_BYTES + 2 * HeapSizes.of(name)).sum();
    long endNs = now + intervalMs * (MISSED * 1_000_000L);
    clients.put(
        client,
        new Pushed(
            PushedMetrics.cut(clientId), List.copyOf(names), samples.size(), bytes, now, endNs));
    count += samples.size();
    heapBytes += bytes;
    if (bytes > maxBytes) {
      forget(client);
      notices.log(
          "large",
          "The metrics of client "
              + PushedMetrics.cut(clientId)
              + " take more than "
              + maxBytes
              + " bytes, and are not shown");
    }
    while (clients.size() > MAX_CLIENTS || heapBytes > maxBytes) {
      forget(clients.keySet().iterator().next());
      notices.log(
          "many",
          "Only the metrics of the last "
              + clients.size()
              + " clients are shown: subscribe to fewer, or raise the heap");
    }
  }

  @SuppressWarnings("ReferenceEquality") // samples of one resource share their common labels
  private static long heapBytes(List<PushedMetrics.Sample> samples) {
    long bytes = 0;
    Map<String, String> common = Map.of();
    for (PushedMetrics.Sample sample : samples) {
      bytes += SAMPLE_BYTES + HeapSizes.of(sample.name()) + heapBytes(sample.own());
      bytes += sample.common() == common ? 0 : heapBytes(sample.common());
      common = sample.common();
    }
    return bytes;
  }

  private static long heapBytes(Map<String, String> labels) {
    return labels.entrySet().stream()
        .mapToLong(
            label ->
                HeapSizes.ENTRY + HeapSizes.of(label.getKey()) + HeapSizes.of(label.getValue()))
        .sum();
  }

  synchronized void forget(Uuid client) {
    Pushed gone = clients.remove(client);
    if (gone == null) {
      return;
    }
    count -= gone.count;
    heapBytes -= gone.heapBytes;
    for (String name : gone.metrics) {
      byMetric.computeIfPresent(
          name,
          (_, byClient) -> {
            byClient.remove(client);
            return byClient.isEmpty() ? null : byClient;
          });
    }
  }

  @Override
  public synchronized long countSeries(Exposition page) {
    long now = clock.nanos();
    List<Uuid> silent = new ArrayList<>();
    clients.forEach(
        (client, pushed) -> {
          if (pushed.endNs - now < 0) {
            silent.add(client);
          }
        });
    silent.forEach(this::forget);
    return count;
  }

  /// The clients whose samples all fit, and the number of samples omitted.
  private record Shown(Set<Uuid> clients, long leftOut) {}

  /// Chooses by id, so that the same clients are shown each time.
  private synchronized Shown choose(Exposition page, long maxSeries) {
    long all = countSeries(page);
    Set<Uuid> shown = new TreeSet<>();
    long series = 0;
    for (Map.Entry<Uuid, Pushed> client : new TreeMap<>(clients).entrySet()) {
      if (series + client.getValue().count <= maxSeries) {
        series += client.getValue().count;
        shown.add(client.getKey());
      }
    }
    return new Shown(shown, all - series);
  }

  private synchronized @Nullable String metricAfter(String name) {
    return byMetric.higherKey(name);
  }

  private record Samples(String clientId, List<PushedMetrics.Sample> samples) {}

  private synchronized Samples samplesOf(String metric, Uuid client) {
    Pushed pushed = clients.get(client);
    return new Samples(
        pushed == null ? "" : pushed.clientId,
        byMetric.getOrDefault(metric, Map.of()).getOrDefault(client, List.of()));
  }

  private synchronized List<Uuid> clientsOf(String metric, Set<Uuid> shown) {
    return byMetric.getOrDefault(metric, Map.of()).keySet().stream()
        .filter(shown::contains)
        .toList();
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException {
    Shown shown = choose(page, maxSeries);
    long room = maxSeries; // clients may push more meanwhile
    for (String metric = metricAfter(""); metric != null; metric = metricAfter(metric)) {
      List<Uuid> ids = clientsOf(metric, shown.clients);
      if (!ids.isEmpty() && metric.endsWith("_total")) {
        page.counter(metric, HELP);
      } else if (!ids.isEmpty()) {
        page.gauge(metric, HELP);
      }
      for (Uuid id : ids) {
        Samples found = samplesOf(metric, id);
        for (int i = 0; i < found.samples.size() && room > 0; i++, room--) {
          page.sample(
              labels(id, found.clientId, found.samples.get(i)), found.samples.get(i).value());
        }
      }
    }
    return shown.leftOut;
  }

  /// A name that no metric of a node has.
  private static String name(String pushed) {
    String own = pushed.startsWith(COMMON) ? pushed.substring(COMMON.length()) : pushed;
    return "kafka_client_" + word(own);
  }

  private static String word(String text) {
    return text.replaceAll("[^a-zA-Z0-9]", "_");
  }

  private static Labels labels(Uuid id, String clientId, PushedMetrics.Sample sample) {
    TreeMap<String, String> all = new TreeMap<>();
    sample.common().forEach((name, value) -> all.put(word(name), value));
    sample.own().forEach((name, value) -> all.put(word(name), value));
    all.put("client_id", clientId);
    all.put("client_instance_id", id.toString());
    List<String> namesAndValues = new ArrayList<>();
    all.forEach(
        (name, value) -> {
          // Prometheus reserves names that start with two underscores.
          boolean isName = !name.isEmpty() && !Character.isDigit(name.charAt(0));
          if (isName && !name.startsWith("__")) {
            namesAndValues.add(name);
            namesAndValues.add(value);
          }
        });
    return Labels.of(namesAndValues.toArray(String[]::new));
  }
}
