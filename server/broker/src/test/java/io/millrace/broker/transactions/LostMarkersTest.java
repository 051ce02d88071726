package io.millrace.broker.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.broker.fixture.TransactionClient;
import io.millrace.coordinator.Machine;
import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A log has lost a transaction marker.
@Timeout(300)
final class LostMarkersTest {
  private static final Path DATA = Path.of("/data");
  private static final Path LOG = DATA.resolve("t-0/00000000000000000000.log");

  @Test
  void readersOfCommittedRecordsGetOn() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedBroker broker =
          new SimulatedBroker(
              simulation,
              new SplittableRandom(1),
              "transaction.max.timeout.ms",
              "60000",
              // The batches have timestamps from the real clock.
              "log.message.timestamp.after.max.ms",
              Long.toString(Long.MAX_VALUE));
      SimulatedHost host = simulation.host("client");
      broker.start();
      broker.create(host, "g", "t");
      use(simulation, host, LostMarkersTest::writeTransaction);
      broker.stop();
      simulation.run(simulation.host("server"), "damage", () -> cut(simulation.host("server")));
      broker.start();
      use(
          simulation,
          host,
          client -> {
            assertThat(client.append("t", 0, Batches.of("next"))).isEqualTo(2);
            assertThat(lastStableOffset(client)).isZero();
          });
      simulation.runFor(Duration.ofMinutes(3));
      use(simulation, host, client -> assertThat(lastStableOffset(client)).isEqualTo(4));
      broker.stop();
    }
  }

  /// A transaction that is being committed may wait for its coordinator indefinitely.
  @Test
  void nothingIsAbortedBeforeTheCoordinatorsHadTimeToEndIt() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      AtomicBoolean areCoordinatorsAtWork = new AtomicBoolean();
      List<Machine.EndMarker> written = new ArrayList<>();
      LostMarkers lostMarkers =
          new LostMarkers(
              host,
              (_, marker, _) -> {
                written.add(marker);
                return List.of(ErrorCode.NONE);
              },
              () -> Duration.ofMinutes(1),
              areCoordinatorsAtWork::get);
      simulation.run(
          host,
          "lead",
          () -> {
            openTransaction(host);
            cut(host);
            lostMarkers.onLeading(lead(host, open(host)));
          });
      simulation.runFor(Duration.ofHours(1));
      areCoordinatorsAtWork.set(true);
      simulation.runFor(Duration.ofMinutes(1));
      assertThat(written).isEmpty();
      simulation.runFor(Duration.ofMinutes(2));
      assertThat(written).containsExactly(new Machine.EndMarker(7, (short) 3, 0, false));
    }
  }

  private static LogDirectory open(SimulatedHost host) throws IOException {
    return LogDirectory.open(host, DATA, LogDirectoryOptions.of(0, Optional.empty()));
  }

  private static LedPartition lead(SimulatedHost host, LogDirectory directory) throws IOException {
    PartitionLog log =
        directory.openLog(new TopicPartition("t", 0), new Uuid(1, 2), LogConfig.DEFAULTS);
    return new LedPartition(host.clock(), log, 1, 1);
  }

  private static void openTransaction(SimulatedHost host) throws IOException {
    try (LogDirectory directory = open(host)) {
      LedPartition partition = lead(host, directory);
      partition.appendRecords(
          new RecordBatchBuilder()
              .producer(7, (short) 3, 0)
              .transactional(true)
              .append(1, null, new byte[1])
              .build());
      partition.appendRecords(Batches.of("what is lost"));
    }
  }

  @FunctionalInterface
  private interface Use {
    void with(BrokerClient client) throws IOException;
  }

  private static void use(Simulation simulation, SimulatedHost host, Use use) {
    simulation.run(
        host,
        "use",
        () -> {
          try (BrokerClient client = new BrokerClient(host, SimulatedBroker.ADDRESS)) {
            use.with(client);
          }
        });
  }

  private static void writeTransaction(BrokerClient client) throws IOException {
    TransactionClient transactions = new TransactionClient(client, "tx");
    TransactionClient.Producer producer = transactions.init();
    ProduceRequest request =
        Requests.produce(
            "t",
            Uuid.ZERO,
            0,
            Requests.ACKS_ALL,
            TransactionClient.batch(producer, 0, "committed"));
    BrokerClient.check(
        client
            .call(
                ProduceResponse.class,
                ApiKey.PRODUCE,
                BrokerClient.PRODUCE_BY_NAME,
                request.toBuilder().transactionalId("tx").build())
            .responses()
            .getFirst()
            .partitionResponses()
            .getFirst()
            .errorCode());
    transactions.end(producer, true);
    transactions.awaitState("CompleteCommit");
  }

  /// The marker is the last batch.
  private static void cut(SimulatedHost server) throws IOException {
    try (Disk.File log = server.disk().open(LOG, Disk.OpenMode.EXISTING)) {
      log.truncate(log.size() - 1);
      log.force();
    }
  }

  private static long lastStableOffset(BrokerClient client) throws IOException {
    return client
        .call(
            ListOffsetsResponse.class,
            ApiKey.LIST_OFFSETS,
            BrokerClient.LIST_OFFSETS,
            Requests.listOffsets("t", 0, -1).toBuilder().isolationLevel((byte) 1).build())
        .topics()
        .getFirst()
        .partitions()
        .getFirst()
        .offset();
  }
}
