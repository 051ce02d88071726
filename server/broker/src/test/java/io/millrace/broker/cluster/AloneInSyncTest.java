package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.ProductProducer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The only replica with all committed records is on an unreadable disk. The operator either
/// repairs the disk or gives up the records.
class AloneInSyncTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final TopicPartition NAME = new TopicPartition("a", 0);
  private static final Path DATA = Path.of("/data");

  private final Simulation simulation = new Simulation(8);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation,
          3,
          3,
          List.of(DATA),
          Map.of("min.insync.replicas", "1"),
          SimulatedCluster.Seams.NONE);

  private final ClusterHistory history = new ClusterHistory(simulation, List.of(NAME.topic()), 1);
  private final SimulatedHost client = simulation.host("client");
  private final ClusterAdmin admin = new ClusterAdmin(client, cluster.addresses(), history, 3, 2);

  /// Has all committed records.
  private Node complete;

  private Node other;
  private long end;

  @BeforeEach
  void loseTheDisk() {
    cluster.start(LIMIT);
    simulation.run(client, "create topics", () -> admin.create(List.of(NAME.topic()), 1));
    complete = cluster.node(partition().leader());
    other = cluster.node(partition().replicas().getLast());
    assertThat(other).isNotSameAs(complete);
    write();
    other.kill();
    simulation.runUntil(() -> partition().isr().equals(List.of(complete.id())), LIMIT);
    write();
    end = highWatermark(complete);
    complete.crash();
    complete.host().restart();
    complete.host().disk().faults().fail(Operation.READ, DATA.resolve(NAME.toString()));
    complete.start();
    other.restart();
    simulation.runUntil(() -> complete.isServing() && other.isServing(), LIMIT);
    simulation.runUntil(() -> !partition().hasLeader(), LIMIT);
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void write() {
    AtomicBoolean isOver = new AtomicBoolean();
    client
        .tasks()
        .start(
            "producer",
            () ->
                new ProductProducer(
                        new ProductClients(cluster.addresses()).connect(client), client, history)
                    .run(isOver::get));
    simulation.runFor(Duration.ofSeconds(2));
    isOver.set(true);
    simulation.runFor(Duration.ofSeconds(2));
  }

  private Partition partition() {
    return Objects.requireNonNull(
        cluster.image().topic(NAME.topic()).orElseThrow().partition(NAME.partition()));
  }

  private static long highWatermark(Node node) {
    return node.server().orElseThrow().partitions().find(NAME).orElseThrow().highWatermark();
  }

  @Test
  void itLeadsAgainWithAllItsRecordsOnceItCanBeRead() {
    simulation.runFor(Duration.ofSeconds(30));
    assertThat(partition().hasLeader()).isFalse();
    complete.host().disk().faults().heal();
    simulation.runUntil(cluster::isWhole, LIMIT);
    assertThat(partition().uncleanEpoch()).isNegative();
    assertThat(highWatermark(cluster.node(partition().leader()))).isGreaterThanOrEqualTo(end);
  }

  @Test
  void anAdministratorCanHaveAnotherOneLead() {
    admin.electUncleanly();
    simulation.runUntil(() -> partition().leader() == other.id(), LIMIT);
    complete.host().disk().faults().heal();
    simulation.runUntil(cluster::isWhole, LIMIT);
    assertThat(partition().uncleanEpoch()).isPositive();
  }
}
