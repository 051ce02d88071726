package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.LineProcess;
import io.millrace.interop.NumberConnector;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Connect keeps connectors, their offsets and their state in compacted topics, and has
/// nothing else to start from.
@Tag("interop")
final class ConnectTest {
  private static final String NUMBERS = "numbers";
  private static final List<String> STATE = List.of("connect-configs", "connect-offsets");

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "log.cleaner.backoff.ms", "100", "group.initial.rebalance.delay.ms", "0");

  @TempDir static Path folder;

  private final KafkaClients clients = BROKER.clients();
  private final HttpClient http = HttpClient.newHttpClient();
  private int port;

  @Test
  @Timeout(600)
  void connectGoesOnFromCompactedState() throws Exception {
    for (String topic : STATE) {
      clients.createTopic(
          topic,
          1,
          "cleanup.policy",
          "compact",
          "min.cleanable.dirty.ratio",
          "0.01",
          "segment.ms",
          "500");
    }
    clients.createTopic(NUMBERS, 1);
    int until = 0;
    try (LineProcess worker = startWorker()) {
      while (!STATE.stream().allMatch(this::isCompacted)) {
        until += 50;
        configure(until);
        awaitNumbers(until);
      }
      String last = "{\"next\":" + until + "}";
      KafkaClients.await(
          "the last offset is stored",
          () -> clients.readAll(STATE.getLast()).getLast().value().equals(last));
      worker.kill();
    }

    String kept = "\"until\":\"" + until + "\"";
    try (LineProcess worker = startWorker()) {
      KafkaClients.await("the connector is there", () -> request("GET", "").contains(kept));
      configure(until + 50);
      awaitNumbers(until + 50);
      assertThat(worker.isRunning()).isTrue();
    }
    assertThat(numbers()).containsExactlyElementsOf(expected(until + 50));
  }

  /// Whether more than half of the records are gone. Those of the newest segment may all be there.
  private boolean isCompacted(String topic) {
    List<ConsumerRecord<String, String>> records = clients.readAll(topic);
    return !records.isEmpty() && records.size() < records.getLast().offset() / 2;
  }

  private LineProcess startWorker() throws Exception {
    port = FreePorts.next();
    Map<String, String> settings =
        Map.ofEntries(
            Map.entry("bootstrap.servers", BROKER.bootstrap()),
            Map.entry("listeners", "http://127.0.0.1:" + port),
            Map.entry("group.id", "connect"),
            Map.entry("config.storage.topic", STATE.get(0)),
            Map.entry("offset.storage.topic", STATE.get(1)),
            Map.entry("status.storage.topic", "connect-status"),
            Map.entry("config.storage.replication.factor", "1"),
            Map.entry("offset.storage.replication.factor", "1"),
            Map.entry("status.storage.replication.factor", "1"),
            Map.entry("plugin.discovery", "only_scan"),
            Map.entry("offset.flush.interval.ms", "100"),
            Map.entry("key.converter", "org.apache.kafka.connect.storage.StringConverter"),
            Map.entry("value.converter", "org.apache.kafka.connect.storage.StringConverter"));
    Path properties = folder.resolve("worker.properties");
    Files.write(
        properties,
        settings.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .toList());
    return LineProcess.java(
        "org.apache.kafka.connect.cli.ConnectDistributed", List.of(properties.toString()), _ -> {});
  }

  /// Retries configuring the connector until the worker accepts it, which it does not while it
  /// starts or rebalances.
  private void configure(int until) throws Exception {
    String config =
        """
        {"connector.class": "%s", "topic": "%s", "until": "%d"}
        """
            .formatted(NumberConnector.class.getName(), NUMBERS, until);
    KafkaClients.await(
        "the worker takes a connector",
        () -> request("PUT", config).contains("\"until\":\"" + until + "\""));
  }

  private String request(String method, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + "/connectors/numbers/config"))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return "not yet: " + e.getMessage();
    }
  }

  private void awaitNumbers(int count) throws Exception {
    KafkaClients.await(count + " numbers came", () -> numbers().size() >= count);
  }

  private List<String> numbers() {
    return clients.readAll(NUMBERS).stream().map(ConsumerRecord::value).toList();
  }

  private static List<String> expected(int until) {
    return IntStream.range(0, until).mapToObj(Integer::toString).toList();
  }
}
