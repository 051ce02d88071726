package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Three simulated brokers with the topic `a`, for tests that take them through one fault.
final class OneTopicCluster implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(3);
  static final TopicPartition NAME = new TopicPartition("a", 0);
  static final Path DATA = Path.of("/data");

  final Simulation simulation = new Simulation(8);
  final SimulatedCluster cluster;
  final ClusterAdmin admin;
  private final SimulatedHost client = simulation.host("client");
  private final ClusterHistory history = new ClusterHistory(simulation, List.of(NAME.topic()), 1);

  OneTopicCluster(int replicas, List<Path> directories, Map<String, String> settings) {
    cluster =
        new SimulatedCluster(simulation, 3, 3, directories, settings, SimulatedCluster.Seams.NONE);
    admin = new ClusterAdmin(client, cluster.addresses(), history, 3, replicas);
    cluster.start(LIMIT);
    simulation.run(client, "create topics", () -> admin.create(List.of(NAME.topic()), 1));
  }

  /// Produces for a while. Returns the number of acknowledged writes.
  int write(Duration duration) {
    int before = history.successes();
    AtomicBoolean isOver = new AtomicBoolean();
    client
        .tasks()
        .start(
            "producer",
            () ->
                new ProductProducer(
                        new ProductClients(cluster.addresses()).connect(client), client, history)
                    .run(isOver::get));
    simulation.runFor(duration);
    isOver.set(true);
    int acknowledged = history.successes() - before;
    simulation.runFor(Duration.ofSeconds(2));
    return acknowledged;
  }

  void write() {
    assertThat(write(Duration.ofSeconds(2))).isPositive();
  }

  /// The number of records that a consumer gets.
  int read() {
    int[] count = {0};
    simulation.run(
        client,
        "reader",
        () -> {
          try (Client reader = new ProductClients(cluster.addresses()).connect(client, false)) {
            count[0] = new ProductReader(reader, client, history, false).readAll().size();
          }
        });
    return count[0];
  }

  Partition partition() {
    return cluster.image().partition(NAME).orElseThrow();
  }

  SimulatedCluster.Node leader() {
    return cluster.node(partition().leader());
  }

  List<SimulatedCluster.Node> followers() {
    return cluster.nodes().stream().filter(node -> node != leader()).toList();
  }

  /// The names in a directory of a node.
  List<String> list(SimulatedCluster.Node node, Path directory) {
    List<String> names = new ArrayList<>();
    simulation.run(client, "list", () -> names.addAll(node.host().disk().list(directory)));
    return names;
  }

  void await(BooleanSupplier condition) {
    simulation.runUntil(condition, LIMIT);
  }

  @Override
  public void close() {
    simulation.close();
  }
}
