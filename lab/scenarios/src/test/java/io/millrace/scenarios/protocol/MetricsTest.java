package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.security.tls.StoreSource;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The metrics that a broker serves over HTTP while Kafka's clients use it.
@Timeout(300)
@Tag("slow")
final class MetricsTest {
  private static final String TRAFFIC = "kafka_server_brokertopicmetrics_";

  private static final String KEYS = "../../lib/security/src/test/resources/keys/";

  @TempDir static Path directory;
  private static InProcessBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker =
        InProcessBroker.start(
            directory,
            "http.listeners",
            "http://127.0.0.1:0,https://127.0.0.1:0",
            "listener.name.https.ssl.client.auth",
            "required",
            "ssl.keystore.location",
            KEYS + "server.pem",
            "ssl.truststore.location",
            KEYS + "ca.pem");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
  }

  private static Map<String, Object> settings(String... more) {
    Map<String, Object> settings = new TreeMap<>(InProcessBroker.settings(more));
    settings.put("bootstrap.servers", broker.endpoint().toString());
    return settings;
  }

  private static void produce(String topic, int count, String... more) {
    try (var producer =
        new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, "value " + i));
      }
    }
  }

  private static String of(String metric, String topic) {
    return TRAFFIC + metric + "_total{topic=\"" + topic + "\"}";
  }

  @Test
  void trafficIsCountedByTopic() throws Exception {
    produce("orders", 100);
    produce("orders", 20, "acks", "0", "enable.idempotence", "false");
    try (BrokerClient client = broker.connect()) {
      while (client.readAll("orders", 0).size() < 120) {
        Thread.onSpinWait(); // those without an acknowledgement
      }
      assertThat(
              client
                  .produce("orders", 0, Batches.concatenated(Batches.of("x"), Batches.of("y")))
                  .errorCode())
          .isNotZero();
    }
    MetricsPage before = MetricsPage.of(broker);
    assertThat(before.value(of("messagesin", "orders"))).isEqualTo(120);
    assertThat(before.value(of("failedproducerequests", "orders"))).isOne();
    assertThat(before.value(of("bytesin", "orders")))
        .isEqualTo((double) broker.partition("orders", 0).log().sizeInBytes());
    assertThat(before.value("kafka_log_log_size{topic=\"orders\",partition=\"0\"}"))
        .isEqualTo(before.value(of("bytesin", "orders")));

    try (BrokerClient client = broker.connect()) {
      client.fetch("orders", 0, 0);
    }
    MetricsPage after = MetricsPage.of(broker);
    assertThat(after.value(of("bytesout", "orders")) - before.value(of("bytesout", "orders")))
        .isEqualTo(after.value(of("bytesin", "orders")));
    assertThat(after.value(TRAFFIC + "messagesin_total")).isGreaterThanOrEqualTo(120);
    assertThat(after.value("kafka_network_requestmetrics_totaltimems_count{request=\"Produce\"}"))
        .isPositive();
  }

  @Test
  void aDeletedTopicIsGone() throws Exception {
    produce("short-lived", 1);
    assertThat(MetricsPage.of(broker).value(of("messagesin", "short-lived"))).isOne();
    try (Admin admin = Admin.create(settings())) {
      admin.deleteTopics(List.of("short-lived")).all().get();
    }
    assertThat(MetricsPage.of(broker).samples().keySet())
        .noneMatch(sample -> sample.contains("short-lived"));
    assertThat(MetricsPage.of(broker).value("millrace_deleted_topics")).isOne();
  }

  /// The id of the group is text that looks like more labels, and ends the line.
  @Test
  void aGroupShowsHowFarBehindItIs() throws Exception {
    produce("parcels", 10);
    String id = "a\"} 1\nb\\";
    TopicPartition partition = new TopicPartition("parcels", 0);
    try (var consumer =
        new KafkaConsumer<>(
            settings("group.id", id), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(4)));
      String group = "{consumergroup=\"a\\\"} 1\\nb\\\\\"";
      String labels = group + ",topic=\"parcels\",partition=\"0\"}";
      MetricsPage behind = MetricsPage.of(broker);
      assertThat(behind.value("kafka_consumergroup_current_offset" + labels)).isEqualTo(4);
      assertThat(behind.value("kafka_consumergroup_lag" + labels)).isEqualTo(6);
      assertThat(behind.value("kafka_consumergroup_lag_sum" + group + ",topic=\"parcels\"}"))
          .isEqualTo(6);
      assertThat(behind.value("kafka_consumergroup_members" + group + "}")).isZero();
      assertThat(behind.value("millrace_group_lag_seconds" + labels)).isPositive();

      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(10)));
      MetricsPage done = MetricsPage.of(broker);
      assertThat(done.value("kafka_consumergroup_lag" + labels)).isZero();
      assertThat(done.value("millrace_group_lag_seconds" + labels)).isZero();
    }
  }

  @Test
  void anOpenTransactionShowsItsAge() throws Exception {
    String sample =
        "millrace_partition_oldest_open_transaction_seconds{topic=\"bookings\",partition=\"0\"}";
    try (var producer =
        new KafkaProducer<>(
            settings("transactional.id", "t"), new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("bookings", "one")).get();
      assertThat(MetricsPage.of(broker).value(sample)).isNotNegative();
      producer.commitTransaction();
    }
    while (MetricsPage.of(broker).samples().containsKey(sample)) {
      Thread.onSpinWait(); // the marker follows the response
    }
  }

  @Test
  void healthIsToldOverHttp() throws Exception {
    assertThat(MetricsPage.get(broker.web().getFirst(), "/healthz").statusCode()).isEqualTo(200);
    assertThat(MetricsPage.get(broker.web().getFirst(), "/readyz?verbose").statusCode())
        .isEqualTo(200);
    HttpResponse<String> missing = MetricsPage.get(broker.web().getFirst(), "/nothing");
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(missing.body()).contains("/metrics");
    assertThat(
            MetricsPage.get(broker.web().getFirst(), "/readyz").headers().allValues("Connection"))
        .containsExactly("close");
  }

  @Test
  void oddRequestsGetAnAnswer() throws Exception {
    assertThat(ask("GET /healthz HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(ask("GET /metrics HTTP/1.0\r\n\r\n"))
        .doesNotContain("chunked")
        .endsWith("\n")
        .contains("kafka_brokers 1\n");
    assertThat(ask("HEAD /metrics HTTP/1.1\r\n\r\n")).endsWith("\r\n\r\n");
    assertThat(ask("POST /metrics HTTP/1.1\r\nContent-Length: 0\r\n\r\n"))
        .startsWith("HTTP/1.1 405");
    assertThat(ask("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
    assertThat(ask("GET /" + "a".repeat((16 << 10) - 5))).startsWith("HTTP/1.1 400");
    assertThat(ask("")).isEmpty();
  }

  @Test
  void encryptedPagesAreForThoseWithACertificate() throws Exception {
    TlsSettings stranger =
        TlsSettings.client().withTrusted(StoreSource.pem(Path.of(KEYS + "ca.pem")));
    assertThat(askEncrypted(stranger.withOwn(StoreSource.pem(Path.of(KEYS + "alice.pem")))))
        .startsWith("HTTP/1.1 200");
    assertThatThrownBy(() -> askEncrypted(stranger)).isInstanceOf(IOException.class);
  }

  private static String askEncrypted(TlsSettings settings) throws IOException {
    Host host = broker.host();
    Tls tls = new Tls(host.disk(), host.clock(), settings, _ -> {});
    try (Net.Connection connection =
        tls.over(host.net())
            .connect(broker.web().get(1), host.clock().deadlineIn(Duration.ofSeconds(30)))) {
      connection.write(
          ByteBuffer.wrap("GET /healthz HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer answer = ByteBuffer.allocate(4096);
      while (connection.read(answer) >= 0) {}
      return StandardCharsets.US_ASCII.decode(answer.flip()).toString();
    }
  }

  /// More idle clients than the connection limit allows.
  @Test
  void silentClientsKeepNobodyOut() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        silent.add(new Socket(broker.web().getFirst().host(), broker.web().getFirst().port()));
      }
      assertThat(MetricsPage.get(broker.web().getFirst(), "/healthz").statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  private static String ask(String request) throws IOException {
    try (Socket socket =
            new Socket(broker.web().getFirst().host(), broker.web().getFirst().port());
        InputStream in = socket.getInputStream()) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      socket.shutdownOutput();
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }
}
