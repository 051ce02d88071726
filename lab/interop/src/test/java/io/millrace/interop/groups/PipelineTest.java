package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.ClientRecorder;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.NumberStream;
import io.millrace.interop.Pipeline;
import io.millrace.interop.PipelineOutput;
import io.millrace.interop.groups.GroupTest.Protocol;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Exactly once from topic to topic: after workers came, went and vanished and the broker was
/// killed, the output is `f` of the input, record for record.
@Tag("interop")
final class PipelineTest {
  private static final int PARTITIONS = 3;

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "group.initial.rebalance.delay.ms",
          "200",
          "group.min.session.timeout.ms",
          "1000",
          "group.consumer.min.session.timeout.ms",
          "1000",
          "group.consumer.session.timeout.ms",
          "4000",
          "group.consumer.min.heartbeat.interval.ms",
          "100",
          "group.consumer.heartbeat.interval.ms",
          "300",
          "transaction.abort.timed.out.transaction.cleanup.interval.ms",
          "500");

  private final KafkaClients clients = BROKER.clients();

  @ParameterizedTest
  @EnumSource(names = {"COOPERATIVE", "CONSUMER"})
  void outputIsExactlyTheImageOfTheInput(Protocol protocol) throws Exception {
    String source = "in-" + protocol;
    String sink = "out-" + protocol;
    clients.createTopic(source, PARTITIONS);
    clients.createTopic(sink, PARTITIONS);
    var output = new PipelineOutput(clients, source, sink, PARTITIONS);
    var recorder = new ClientRecorder();
    var workers = new ArrayList<Pipeline>();
    try (var numbers = new NumberStream(clients, source, PARTITIONS, recorder, 1)) {
      workers.add(worker(protocol, source, sink, 1));
      output.awaitMore(500);
      workers.add(worker(protocol, source, sink, 2));
      output.awaitMore(1000);
      workers.getFirst().crash();
      workers.add(worker(protocol, source, sink, 1));
      output.awaitMore(1000);
      BROKER.process().kill();
      BROKER.process().launch();
      BROKER.process().awaitReady();
      output.awaitMore(1000);
      workers.get(1).stop();
      long written = numbers.finish();
      KafkaClients.await("all is processed", () -> output.processedCount() == written);
    } finally {
      for (Pipeline worker : workers) {
        worker.stop();
      }
    }

    assertThat(workers).allSatisfy(worker -> assertThat(worker.failure()).isNull());
    assertThat(recorder.failures()).isEmpty();
    output.assertIsImage();
  }

  private Pipeline worker(Protocol protocol, String source, String sink, int number) {
    return new Pipeline(clients, protocol, source + "-" + number, source, sink);
  }
}
