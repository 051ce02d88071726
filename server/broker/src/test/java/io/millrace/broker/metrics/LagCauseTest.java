package io.millrace.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.record.NewRecord;
import io.millrace.listeners.metrics.TextExposition;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.workloads.ProductGroup;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Groups that lag for different causes, in simulated time, and the cause that the metrics give.
@Tag("slow")
final class LagCauseTest {
  private static final Pattern CAUSE =
      Pattern.compile("millrace_group_lag_cause\\{consumergroup=\"g\",cause=\"(\\w+)\"");
  private static final Duration BETWEEN_RECORDS = Duration.ofMillis(100);

  private final ClusterFixture fixture = new ClusterFixture(1);
  private boolean losesHeartbeats;

  @AfterEach
  void end() {
    fixture.close();
  }

  /// Ten records arrive in a second.
  @ParameterizedTest
  @CsvSource({
    "3, 1, 500, too_few_members",
    "1, 2, 500, too_few_partitions",
    "2, 2, 500, slow_handlers",
    "2, 2, 100, ''",
    "3, 1, 0, ''"
  })
  void theRatesGiveTheCause(int partitions, int members, int handlerMs, String cause) {
    produce(partitions);
    for (int i = 0; i < members; i++) {
      consume(Duration.ofMillis(handlerMs));
    }
    fixture.pass(Duration.ofSeconds(40));
    assertThat(cause()).isEqualTo(cause);
  }

  /// Frameworks commit the offset after the last record, where the transaction's marker is.
  @Test
  void aMarkerAloneHasNoAge() {
    fixture.create("t", 1, 1, Map.of());
    fixture.run(
        client -> {
          try (Transactions transactions = client.transactions("app")) {
            transactions.run(transaction -> transaction.send(client.topic("t"), "k", "v").join());
          }
          client.admin().groups().seek("g", Map.of(new TopicPartition("t", 0), 1L));
          client.admin().groups().seek("late", Map.of(new TopicPartition("t", 0), 0L));
        });
    fixture.pass(Duration.ofSeconds(40));

    assertThat(scrape())
        .contains("millrace_group_lag_seconds{consumergroup=\"late\"")
        .doesNotContain("millrace_group_lag_seconds{consumergroup=\"g\"");
  }

  @Test
  void membersDropOutAgainAndAgain() {
    produce(1);
    consume(Duration.ofMillis(500));
    fixture.pass(Duration.ofSeconds(20));
    dropOut();
    assertThat(cause()).as("after one drop-out").isEqualTo("slow_handlers");
    dropOut();
    assertThat(cause()).isEqualTo("members_drop_out");
  }

  private void dropOut() {
    losesHeartbeats = true;
    fixture.pass(ProductGroup.SESSION.multipliedBy(2));
    losesHeartbeats = false;
    fixture.pass(Duration.ofSeconds(10));
  }

  private void produce(int partitions) {
    fixture.create("t", partitions, 1, Map.of());
    fixture
        .host
        .tasks()
        .start(
            "producer",
            () -> {
              Topic<String, String> topic = fixture.connect().topic("t");
              for (int i = 0; ; i++) {
                var _ =
                    topic.sendAsync(
                        NewRecord.<String, String>of(null, "v").withPartition(i % partitions));
                fixture.sleep(BETWEEN_RECORDS);
              }
            });
  }

  private void consume(Duration handler) {
    ClientWire.Tap outage =
        exchange -> {
          if (losesHeartbeats && exchange.api() == ApiKey.CONSUMER_GROUP_HEARTBEAT) {
            exchange.lose();
          }
        };
    fixture.run(
        () ->
            fixture
                .connect(outage)
                .topic("t")
                .consume("g")
                .concurrency(1)
                .start(_ -> fixture.sleep(handler)));
  }

  /// Scrapes twice, because rates need two samples. Returns an empty string if there is no cause.
  private String cause() {
    scrape();
    fixture.pass(Duration.ofSeconds(20));
    return CAUSE.matcher(scrape()).results().map(found -> found.group(1)).findFirst().orElse("");
  }

  private String scrape() {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    BrokerServices broker = fixture.cluster.node(1).server().orElseThrow().services();
    fixture.run(
        () -> {
          try (TextExposition page = new TextExposition(text)) {
            broker.hooks().lags().getFirst().writeTo(page);
          }
        });
    return text.toString(StandardCharsets.UTF_8);
  }
}
