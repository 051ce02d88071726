package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member closes with handlers that take long, while its group changes.
final class ClosingMemberTest {
  private static final Map<TopicPartition, Long> ENDS =
      Map.of(new TopicPartition("news", 0), 5L, new TopicPartition("news", 1), 5L);

  private final ClusterFixture scenario = new ClusterFixture(1, "num.partitions", "2");
  private final AtomicBoolean isCutOff = new AtomicBoolean();
  private final AtomicBoolean mayFinish = new AtomicBoolean();

  @AfterEach
  void close() {
    scenario.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itCommitsNothingAfterTheGroupHasRemovedIt(boolean isClassic) {
    scenario.run(
        () -> {
          try (Client first = scenario.connect(protocol(isClassic), cutOff());
              Client second = scenario.connect(protocol(isClassic))) {
            Tasks.Task closing = startAndClose(first);
            isCutOff.set(true);
            try (Subscription _ = group(second).start(_ -> {})) {
              scenario.await("the commits", () -> offsets(second).equals(ENDS));
            }
            isCutOff.set(false);
            scenario.sleep(Duration.ofSeconds(15));
            mayFinish.set(true);
            closing.join();

            assertThat(offsets(second)).isEqualTo(ENDS);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itKeepsItsPartitionsUntilItsHandlersHaveFinished(boolean isClassic) {
    scenario.run(
        () -> {
          try (Client first = scenario.connect(protocol(isClassic));
              Client second = scenario.connect(protocol(isClassic))) {
            Tasks.Task closing = startAndClose(first);
            AtomicInteger handled = new AtomicInteger();
            var _ = group(second).start(_ -> handled.incrementAndGet());
            scenario.sleep(Duration.ofSeconds(15));
            assertThat(handled).hasValue(0);

            mayFinish.set(true);
            closing.join();
            scenario.await("the commits", () -> offsets(second).equals(ENDS));
            assertThat(handled).hasValue(8);
          }
        });
  }

  /// Begins to close a member whose handlers have the first record of each partition.
  private Tasks.Task startAndClose(Client client) throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      client.topic("news").send(NewRecord.of("key", "value").withPartition(i % 2));
    }
    AtomicInteger begun = new AtomicInteger();
    Subscription member =
        group(client)
            .start(
                _ -> {
                  begun.incrementAndGet();
                  while (!mayFinish.get()) {
                    scenario.sleep(Duration.ofMillis(100));
                  }
                });
    scenario.await("both handlers", () -> begun.get() == 2);
    return scenario.host.tasks().start("closing", member::close);
  }

  private static Consumption<String, String> group(Client client) {
    return client.topic("news").consume("readers").concurrency(2).handOver(Duration.ofMinutes(2));
  }

  private static Map<TopicPartition, Long> offsets(Client client) {
    return client.admin().groups().offsets("readers");
  }

  private static Tap protocol(boolean isClassic) {
    return isClassic ? ProductClients.CLASSIC_GROUPS : ProductClients.NEWEST;
  }

  private Tap cutOff() {
    return exchange -> {
      if (isCutOff.get()
          && (exchange.api() == ApiKey.HEARTBEAT
              || exchange.api() == ApiKey.CONSUMER_GROUP_HEARTBEAT)) {
        exchange.lose();
      }
    };
  }
}
