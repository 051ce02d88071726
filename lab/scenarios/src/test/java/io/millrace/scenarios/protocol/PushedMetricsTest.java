package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The metrics of features and of the HTTP server reach an OpenTelemetry collector.
@Tag("slow")
@Timeout(300)
final class PushedMetricsTest {
  @Test
  void aPushHasTheRegistryValidationAndHttp(@TempDir Path directory) throws Exception {
    BlockingQueue<MetricsData> pushes = new LinkedBlockingQueue<>();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          pushes.add(MetricsData.parseFrom(exchange.getRequestBody()));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    try (InProcessBroker broker =
        InProcessBroker.start(
            directory,
            "http.listeners",
            "http://127.0.0.1:0",
            "otel.exporter.otlp.endpoint",
            "http://127.0.0.1:" + collector.getAddress().getPort(),
            "otel.metric.export.interval",
            "1000")) {
      assertThat(MetricsPage.get(broker.web().getFirst(), "/subjects").statusCode()).isEqualTo(200);
      pushes.clear();
      pushes.take(); // it may have begun before the request
      List<Metric> metrics =
          pushes.take().getResourceMetrics(0).getScopeMetrics(0).getMetricsList();

      assertThat(sum(metrics, "millrace_registry_calls_total")).isOne();
      assertThat(sum(metrics, "millrace_http_requests_total")).isOne();
      assertThat(metrics)
          .extracting(Metric::getName)
          .contains(
              "millrace_validation_rejected_batches_total",
              "millrace_http_request_duration_seconds_count",
              "millrace_http_connections");
    } finally {
      collector.stop(0);
    }
  }

  private static long sum(List<Metric> metrics, String name) {
    return metrics.stream()
        .filter(metric -> metric.getName().equals(name))
        .flatMap(metric -> metric.getSum().getDataPointsList().stream())
        .mapToLong(NumberDataPoint::getAsInt)
        .sum();
  }
}
