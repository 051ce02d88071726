package io.millrace.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.TxnOffsetCommitResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The coordinator refuses offsets with `INVALID_TXN_STATE` if their transaction ends while it is
/// verified. The race is rare, so a tap injects that response.
final class RefusedOffsetsTest {
  private int commits;

  @Test
  void exactlyOnceWorkRepeatsTheTransaction() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("worker");
      SimulatedBroker broker = SimulatedBroker.ofGroups(simulation, new SplittableRandom(1), 1);
      broker.start();
      broker.create(host, "g", "in", "out");
      broker.audit(
          host,
          client -> {
            Topic<String, String> out = client.topic("out");
            client.topic("in").send("key", "value");
            Subscription work =
                client
                    .topic("in")
                    .consume("g")
                    .startExactlyOnce(
                        (record, transaction) ->
                            transaction.send(out, record.key(), record.value()));
            host.clock().sleep(Duration.ofSeconds(30));
            assertThat(work.failure()).isNull();
            List<String> copies = new ArrayList<>();
            out.read().untilEnd().forEach(copy -> copies.add(copy.key() + "=" + copy.value()));
            assertThat(copies).containsExactly("key=value");
          },
          this::refuseFirstCommit);
      assertThat(commits).isGreaterThan(1);
    }
  }

  private void refuseFirstCommit(Exchange exchange) {
    if (exchange.api() == ApiKey.TXN_OFFSET_COMMIT && commits++ == 0) {
      exchange.changeAnswer(TxnOffsetCommitResponse.class, RefusedOffsetsTest::refused);
    }
  }

  private static TxnOffsetCommitResponse refused(TxnOffsetCommitResponse answer) {
    var topic = answer.topics().getFirst();
    var partition =
        topic.partitions().getFirst().toBuilder().errorCode(ErrorCode.INVALID_TXN_STATE.code());
    return answer.toBuilder()
        .topics(List.of(topic.toBuilder().partitions(List.of(partition.build())).build()))
        .build();
  }
}
