package io.millrace.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.GetTelemetrySubscriptionsResponse;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.PushTelemetryRequest;
import io.millrace.protocol.message.PushTelemetryResponse;
import io.millrace.security.ClientSecurity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Millrace's own client pushes its metrics (KIP-714). OpenTelemetry's classes read them.
final class ClientMetricsPushTest {
  private static final byte CLIENT_METRICS = 16;
  private static final String SENT = "org.apache.kafka.producer.record.send.total";

  private record Push(boolean isLast, Map<String, Long> values) {}

  private final ClusterFixture scenario = new ClusterFixture(1);

  /// The pushes that the broker has accepted.
  private final List<Push> pushes = new ArrayList<>();

  private boolean isDelta;
  private boolean losesNextPush;

  @AfterEach
  void endTheSimulation() {
    scenario.close();
  }

  private void subscribe(String prefix) {
    var resource =
        AlterConfigsResource.builder()
            .resourceType(CLIENT_METRICS)
            .resourceName("all")
            .configs(
                List.of(
                    AlterableConfig.builder().name("metrics").value(prefix).build(),
                    AlterableConfig.builder().name("interval.ms").value("1000").build()));
    var request = IncrementalAlterConfigsRequest.builder().resources(List.of(resource.build()));
    var settings =
        new ClusterSettings(
            scenario.cluster.addresses(),
            "admin",
            ClusterFixture.LIMIT,
            false,
            ClientSecurity.NONE);
    try (Cluster admin = new Cluster(scenario.host, settings)) {
      var answer =
          admin.atAny(
              "subscribing",
              VersionedRequest.of(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, request.build()),
              IncrementalAlterConfigsResponse.class,
              _ -> ErrorCode.NONE);
      assertThat(answer.responses().getFirst().errorCode()).isZero();
    }
  }

  private void watch(Exchange exchange) {
    if (exchange.api() == ApiKey.GET_TELEMETRY_SUBSCRIPTIONS) {
      exchange.changeAnswer(
          GetTelemetrySubscriptionsResponse.class,
          answer -> answer.toBuilder().deltaTemporality(isDelta).build());
    } else if (exchange.request() instanceof PushTelemetryRequest request) {
      Push push = new Push(request.terminating(), values(request));
      exchange.onAnswer(
          PushTelemetryResponse.class,
          answer -> {
            if (answer.errorCode() == ErrorCode.NONE.code()) {
              pushes.add(push);
            }
          });
      if (losesNextPush) {
        losesNextPush = false;
        exchange.lose();
      }
    }
  }

  private static Map<String, Long> values(PushTelemetryRequest request) {
    Map<String, Long> values = new TreeMap<>();
    try {
      var data = MetricsData.parseFrom(request.metrics().duplicate());
      for (var metric : data.getResourceMetrics(0).getScopeMetrics(0).getMetricsList()) {
        var point =
            metric.hasSum() ? metric.getSum().getDataPoints(0) : metric.getGauge().getDataPoints(0);
        values.put(metric.getName(), point.getAsInt());
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return values;
  }

  private void awaitPush() throws InterruptedException {
    int before = pushes.size();
    scenario.await("a push", () -> pushes.size() > before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void everyRecordIsCountedOnceAlthoughAPushIsLost(boolean asksForDeltas) {
    isDelta = asksForDeltas;
    scenario.run(
        () -> {
          subscribe("org.apache.kafka.producer.");
          try (Client client = scenario.connect(this::watch)) {
            client.topic("news").send("key", "first");
            awaitPush();
            client.topic("news").send("key", "second");
            losesNextPush = true;
            awaitPush();
            client.topic("news").send("key", "third");
          }
        });
    assertThat(pushes)
        .map(push -> push.values.get(SENT))
        .isEqualTo(isDelta ? List.of(1L, 1L, 1L) : List.of(1L, 2L, 3L));
    assertThat(pushes).map(Push::isLast).containsExactly(false, false, true);
    assertThat(pushes.getLast().values.keySet()).allMatch(name -> name.contains(".producer."));
  }

  @Test
  void aChangedSubscriptionIsFollowed() {
    scenario.run(
        () -> {
          subscribe(SENT);
          try (Client _ = scenario.connect(this::watch)) {
            awaitPush();
            assertThat(pushes.getLast().values).containsOnlyKeys(SENT);
            subscribe("io.millrace.client.lag");
            scenario.sleep(Duration.ofSeconds(5));
            assertThat(pushes.getLast().values).containsOnlyKeys("io.millrace.client.lag");
          }
        });
  }

  @Test
  void nothingIsPushedIfTheProgramSaysSo() {
    scenario.run(
        () -> {
          subscribe("*");
          try (Client client =
              scenario.connect(scenario.settings().pushMetrics(false), this::watch)) {
            client.topic("news").send("key", "value");
            scenario.sleep(Duration.ofSeconds(10));
          }
        });
    assertThat(pushes).isEmpty();
  }
}
