package io.millrace.scenarios.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/// The base of tests in which `west` mirrors `east`.
@Tag("slow")
abstract class TwoSites {
  static final TopicPartition A = new TopicPartition("a", 0);

  @AutoClose final Simulation simulation = new Simulation(1);

  @SuppressWarnings("NullAway.Init") // set by start
  MirrorSite east;

  @SuppressWarnings("NullAway.Init")
  MirrorSite west;

  /// Starts two single nodes. The eastern one has topic `a`, with `x` and `y`.
  void start(String... settings) {
    start(
        new MirrorSite(simulation, "east", 1, settings),
        new MirrorSite(simulation, "west", 1, settings));
  }

  void start(MirrorSite source, MirrorSite target) {
    east = source;
    west = target;
    east.create("a", 1);
    east.write("a", "x", "y");
  }

  void mirror() {
    west.order(MirrorSite.command("add", east));
    west.awaitCopied();
  }

  void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  void awaitHalted(String topic) {
    west.await("it halts", () -> west.status(topic).state().equals("halted"));
  }

  /// A batch of one idempotent producer.
  ByteBuffer batch(int sequence, String... values) {
    RecordBatchBuilder batch = new RecordBatchBuilder().producer(7, (short) 0, sequence);
    List.of(values)
        .forEach(
            value -> batch.append(east.operator.clock().wallMs(), null, value.getBytes(UTF_8)));
    return batch.build();
  }

  static PartitionProduceResponse produce(MirrorSite site, ByteBuffer batch) {
    return produce(site, "a", batch);
  }

  static PartitionProduceResponse produce(MirrorSite site, String topic, ByteBuffer batch) {
    return site.call(
            ProduceResponse.class,
            ApiKey.PRODUCE,
            9,
            Requests.produce(topic, Uuid.ZERO, 0, -1, batch))
        .responses()
        .getFirst()
        .partitionResponses()
        .getFirst();
  }

  static PartitionData fetch(MirrorSite site, long offset, int lastEpoch) {
    var partition = Requests.partition(0, offset).toBuilder().lastFetchedEpoch(lastEpoch).build();
    return site.call(
            FetchResponse.class,
            ApiKey.FETCH,
            12,
            Requests.fetch(Requests.topic("a", Uuid.ZERO, partition)).maxWaitMs(100).build())
        .responses()
        .getFirst()
        .partitions()
        .getFirst();
  }

  /// Starts a member of group `readers`.
  SimulatedProgram member(MirrorSite site, Tap protocol, List<String> seen) {
    return member(site, "readers", "a", protocol, seen);
  }

  SimulatedProgram member(
      MirrorSite site, String group, String topic, Tap protocol, List<String> seen) {
    var program =
        new SimulatedProgram(
            simulation,
            group + "-" + site.name,
            (host, stopped) -> {
              try (Client client = site.connect(host, protocol);
                  Subscription _ =
                      client
                          .topic(topic)
                          .consume(group)
                          .start(record -> seen.add(site.name + " " + record.value()))) {
                while (!stopped.getAsBoolean()) {
                  host.clock().sleep(Duration.ofMillis(100));
                }
              }
            });
    program.start();
    pass(4);
    return program;
  }

  /// Leaves a transaction open at the source.
  void openTransaction() {
    AtomicBoolean hasBegun = new AtomicBoolean();
    SimulatedHost host = simulation.host("transactions");
    host.tasks()
        .start(
            "transaction",
            () -> {
              Client client = east.connect(host);
              var _ =
                  catchThrowable(
                      () ->
                          client
                              .transactions("open", Duration.ofMinutes(10))
                              .run(
                                  transaction -> {
                                    var _ = transaction.send(client.topic("a"), "k", "open");
                                    hasBegun.set(true);
                                    host.clock().sleep(Duration.ofHours(1));
                                  }));
            });
    pass(3);
    assertThat(hasBegun).as("the transaction has begun").isTrue();
  }
}
