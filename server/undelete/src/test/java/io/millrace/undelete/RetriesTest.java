package io.millrace.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.SimulatedLog;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Topics;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// After an undelete, a producer sends its second record again, with a new timestamp.
@Tag("slow")
final class RetriesTest {
  private static final NewTopic TOPIC = NewTopic.of("a").withPartitions(1);
  private static final long PRODUCER = 7;

  @ParameterizedTest
  @CsvSource({"false, 'first second'", "true, 'first second second'"})
  void itIsNewOnlyIfItsProducerMayHaveBegunAgainInANamesake(boolean hasNamesake, String stored) {
    List<String> warnings = new ArrayList<>();
    List<String> read =
        SimulatedLog.listen((_, line, _) -> warnings.add(line), () -> sendAgain(hasNamesake));

    assertThat(read).isEqualTo(List.of(stored.split(" ", -1)));
    assertThat(warnings)
        .filteredOn(line -> line.contains("producer 7 from sequence 1 on"))
        .hasSize(hasNamesake ? 1 : 0);
  }

  private static List<String> sendAgain(boolean hasNamesake) {
    List<String> read = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect(true);
                BrokerClient raw =
                    new BrokerClient(scenario.host, scenario.cluster.node(1).address())) {
              Topics topics = client.admin().topics();
              topics.create(TOPIC);
              send(scenario, raw, 0, "first");
              send(scenario, raw, 1, "second");
              topics.delete("a");
              DeletedTopic deleted = topics.listDeleted().getFirst();
              if (hasNamesake) {
                topics.create(TOPIC);
                topics.delete("a");
                topics.listDeleted().stream()
                    .filter(each -> !each.equals(deleted))
                    .forEach(topics::purge);
              }
              topics.undelete(deleted, "a");

              scenario.sleep(Duration.ofSeconds(1));
              send(scenario, raw, 1, "second");

              read.addAll(raw.readAll("a", 0));
            }
          });
    }
    return read;
  }

  private static void send(ClusterFixture scenario, BrokerClient raw, int sequence, String value)
      throws IOException, InterruptedException {
    ByteBuffer batch =
        new RecordBatchBuilder()
            .producer(PRODUCER, (short) 0, sequence)
            .append(scenario.host.clock().wallMs(), null, value.getBytes(StandardCharsets.UTF_8))
            .build();
    while (raw.produce("a", 0, batch.duplicate()).errorCode() != ErrorCode.NONE.code()) {
      scenario.sleep(Duration.ofMillis(100));
    }
  }
}
