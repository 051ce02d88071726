package io.millrace.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Metrics that clients push to the broker, and those that the broker pushes to a collector.
@Timeout(300)
@Tag("slow")
final class TelemetryTest {
  private record Push(String path, String token, MetricsData metrics) {}

  @TempDir static Path directory;
  private static final BlockingQueue<Push> pushes = new LinkedBlockingQueue<>();
  private static HttpServer collector;
  private static InProcessBroker broker;

  @BeforeAll
  static void start() throws Exception {
    collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          pushes.add(
              new Push(
                  exchange.getRequestURI().getPath(),
                  exchange.getRequestHeaders().getFirst("Authorization"),
                  MetricsData.parseFrom(exchange.getRequestBody())));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    broker =
        InProcessBroker.start(
            directory,
            "http.listeners",
            "http://127.0.0.1:0",
            "otel.exporter.otlp.endpoint",
            "http://127.0.0.1:" + collector.getAddress().getPort(),
            "otel.exporter.otlp.headers",
            "Authorization=Bearer abc=",
            "otel.metric.export.interval",
            "1000");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
    collector.stop(0);
  }

  private static Map<String, Object> settings(String... more) {
    Map<String, Object> settings = new TreeMap<>(InProcessBroker.settings(more));
    settings.put("bootstrap.servers", broker.endpoint().toString());
    return settings;
  }

  private static void subscribe(String name, String... settings) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    for (int i = 0; i < settings.length; i += 2) {
      changes.add(
          new AlterConfigOp(
              new ConfigEntry(settings[i], settings[i + 1]), AlterConfigOp.OpType.SET));
    }
    try (Admin admin = Admin.create(settings())) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), changes))
          .all()
          .get();
    }
  }

  private static boolean isShown(String client) throws IOException, InterruptedException {
    return MetricsPage.of(broker).samples().keySet().stream()
        .anyMatch(
            sample ->
                sample.startsWith("kafka_client_producer_")
                    && sample.contains("client_id=\"" + client + "\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"told", "told-too"})
  void clientsThatAreAskedPushTheirMetrics(String client) throws Exception {
    subscribe(
        client,
        "metrics",
        "org.apache.kafka.producer.",
        "interval.ms",
        "200",
        "match",
        "client_id=" + client + ",client_software_name=apache-kafka-java");
    try (var producer =
            new KafkaProducer<>(
                settings("client.id", client, "enable.metrics.push", "true"),
                new StringSerializer(),
                new StringSerializer());
        var other =
            new KafkaProducer<>(
                settings("client.id", "other", "enable.metrics.push", "true"),
                new StringSerializer(),
                new StringSerializer())) {
      producer.send(new ProducerRecord<>("t", "v")).get();
      other.send(new ProducerRecord<>("t", "v")).get();
      while (!isShown(client)) {
        Thread.sleep(50);
      }
      assertThat(isShown("other")).isFalse();
    }
    while (isShown(client)) {
      Thread.sleep(50);
    }
  }

  /// Read by the classes of OpenTelemetry, which Kafka's client brings.
  @Test
  void theNodePushesItsOwnToACollector() throws Exception {
    try (var producer =
        new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("pushed", "v")).get();
    }
    pushes.clear();
    pushes.take();
    Push push = pushes.take();
    assertThat(push.path).isEqualTo("/v1/metrics");
    assertThat(push.token).isEqualTo("Bearer abc=");
    ResourceMetrics resource = push.metrics.getResourceMetrics(0);
    assertThat(resource.getResource().getAttributesList())
        .anyMatch(each -> each.getKey().equals("service.name"));
    Map<String, Metric> metrics = new TreeMap<>();
    for (Metric metric : resource.getScopeMetrics(0).getMetricsList()) {
      assertThat(metrics.put(metric.getName(), metric)).as(metric.getName()).isNull();
    }
    assertThat(metrics.keySet())
        .contains("kafka_brokers", "kafka_network_requestmetrics_totaltimems_count");
    assertThat(
            metrics
                .getOrDefault(
                    "kafka_server_brokertopicmetrics_messagesin_total", Metric.getDefaultInstance())
                .getSum()
                .getDataPointsList())
        .anyMatch(
            point ->
                point.getAsInt() == 1
                    && point.getAttributesCount() == 1
                    && point.getAttributes(0).getValue().getStringValue().equals("pushed"));
  }
}
