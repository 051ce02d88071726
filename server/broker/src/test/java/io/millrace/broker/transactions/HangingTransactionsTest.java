package io.millrace.broker.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.TransactionClient;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A log has lost a transaction marker, or a coordinator its state.
@Timeout(300)
final class HangingTransactionsTest {
  private static final Path DATA = Path.of("/data");
  private static final TopicPartition NAME = new TopicPartition("t", 0);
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
      use(simulation, host, HangingTransactionsTest::writeTransaction);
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

  /// Three brokers, of which one has the only replica of `__transaction_state`, and another has the
  /// topic `t`.
  private static final class Site extends ClusterFixture {
    final SimulatedCluster.Node coordinator;
    final SimulatedCluster.Node leader;

    Site() {
      super(
          3,
          "transaction.state.log.replication.factor",
          "1",
          "transaction.max.timeout.ms",
          "60000",
          "balancer.enable",
          "false",
          "log.message.timestamp.after.max.ms",
          Long.toString(Long.MAX_VALUE));
      use(cluster.nodes().getFirst(), client -> new TransactionClient(client, "tx"));
      coordinator = leader(StateTopics.TRANSACTIONS);
      leader =
          cluster.nodes().stream().filter(node -> node != coordinator).findFirst().orElseThrow();
      create("t", 1, 3, Map.of());
      lead();
    }

    void lead() {
      run(client -> client.admin().topics().lead(NAME, leader.id()));
      pass(Duration.ofSeconds(1));
    }

    TransactionClient.Producer begin() {
      List<TransactionClient.Producer> began = new ArrayList<>();
      use(
          coordinator,
          client -> {
            TransactionClient transactions = new TransactionClient(client, "tx");
            began.add(transactions.init());
            transactions.add(began.getFirst(), "t", 0);
          });
      use(
          leader,
          client ->
              assertThat(
                      new TransactionClient(client, "tx")
                          .produce(11, began.getFirst(), 0, "t", 0, "open"))
                  .isEqualTo(ErrorCode.NONE));
      return began.getFirst();
    }

    void use(SimulatedCluster.Node node, Use use) {
      run(
          () -> {
            try (BrokerClient client = new BrokerClient(host, node.address())) {
              use.with(client);
            }
          });
    }

    void stopCoordinator() {
      coordinator.stop();
      await(() -> !coordinator.host().isUp());
    }

    PartitionLog log() {
      return ReplicaBatches.find(leader, NAME).orElseThrow().log();
    }

    boolean isOpen() {
      return log().firstUnstableOffset() != Long.MAX_VALUE;
    }

    long abortedCount() {
      return ask(_ -> log().localAbortedTransactions(0, log().logEndOffset()).size());
    }
  }

  /// A commit may wait for its coordinator indefinitely.
  @Test
  void nothingIsAbortedWhileACoordinatorIsAway() {
    try (Site site = new Site()) {
      TransactionClient.Producer producer = site.begin();
      site.simulation.network().cut(site.coordinator.name(), site.leader.name());
      site.use(
          site.coordinator,
          client ->
              BrokerClient.check(
                  new TransactionClient(client, "tx").end(3, producer, true).errorCode()));
      site.stopCoordinator();
      site.simulation.network().healAll();
      site.pass(Duration.ofMinutes(10));
      assertThat(site.isOpen()).isTrue();
      site.coordinator.restart();
      site.await(() -> !site.isOpen());
      assertThat(site.abortedCount()).isZero();
    }
  }

  @Test
  void aTransactionThatItsCoordinatorStillHasIsNotAborted() {
    try (Site site = new Site()) {
      site.cluster.set("transaction.max.timeout.ms", "1000");
      site.leader.stop();
      site.await(() -> !site.leader.host().isUp());
      site.leader.restart();
      site.await(site.cluster::isWhole);
      site.lead();
      site.begin();
      site.pass(Duration.ofSeconds(50));
      assertThat(site.isOpen()).isTrue();
    }
  }

  @Test
  void aTransactionThatItsCoordinatorHasLostIsAbortedAndItsProducerFenced() {
    try (Site site = new Site()) {
      TransactionClient.Producer producer = site.begin();
      site.stopCoordinator();
      Path file = DATA.resolve(StateTopics.TRANSACTIONS + "-0").resolve(LOG.getFileName());
      byte[] bytes = site.coordinator.host().disk().content(file).orElseThrow();
      site.coordinator
          .host()
          .disk()
          .tamper(file, Optional.of(Arrays.copyOf(bytes, bytes.length - 1)));
      site.coordinator.restart();
      site.await(() -> !site.isOpen());
      assertThat(site.abortedCount()).isOne();
      site.use(
          site.coordinator,
          client ->
              assertThat(new TransactionClient(client, "tx").end(3, producer, true).errorCode())
                  .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING.code()));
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
