package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.internal.admin.ClusterOperations;
import io.millrace.client.internal.observe.Observers;
import io.millrace.metadata.Partition;
import io.millrace.security.ClientSecurity;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Three simulated brokers with two topics, two more brokers that have not started, and an
/// operator.
final class GrowingCluster implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(5);
  static final int PARTITIONS = 5;
  private static final List<String> TOPICS = List.of("a", "b");

  final Simulation simulation;
  final SimulatedCluster cluster;
  final ClusterHistory history;
  private final SimulatedHost operator;
  private final ProductClients clients;
  private final List<SimulatedProgram> load = new ArrayList<>();

  interface Question<T> {
    T ask(ClusterOperations operations) throws IOException;
  }

  interface Order {
    void give(ClusterOperations operations) throws IOException;
  }

  GrowingCluster(long seed, Map<String, String> more) {
    Map<String, String> settings =
        new TreeMap<>(
            Map.of(
                "min.insync.replicas",
                "2",
                "replica.lag.time.max.ms",
                "2000",
                "balancer.quiet.ms",
                "3000"));
    settings.putAll(more);
    simulation = new Simulation(seed);
    cluster =
        new SimulatedCluster(
            simulation, 5, 3, List.of(OneTopicCluster.DATA), settings, SimulatedCluster.Seams.NONE);
    history = new ClusterHistory(simulation, TOPICS, PARTITIONS);
    operator = simulation.host("operator");
    clients = new ProductClients(cluster.addresses().subList(0, 3));
    start(1, 2, 3);
    ClusterAdmin admin =
        new ClusterAdmin(operator, cluster.addresses().subList(0, 3), history, 3, 3);
    simulation.run(operator, "create topics", () -> admin.create(TOPICS, PARTITIONS));
  }

  void start(int... ids) {
    IntStream.of(ids).forEach(id -> cluster.node(id).start());
    await(() -> IntStream.of(ids).allMatch(id -> cluster.node(id).isServing()));
  }

  /// Starts a producer and a reader, whose history [#check] verifies.
  void startLoad() {
    load.add(
        new SimulatedProgram(
            simulation,
            "producer",
            (host, stopped) ->
                new ProductProducer(clients.connect(host), host, history).run(stopped)));
    load.add(
        new SimulatedProgram(
            simulation,
            "reader",
            (host, stopped) ->
                new ProductReader(clients.connect(host, false), host, history, false)
                    .run(stopped)));
    load.forEach(SimulatedProgram::start);
  }

  /// Ends the load, reads everything, and checks that nothing is lost, repeated or reordered.
  void check() {
    load.forEach(SimulatedProgram::stop);
    await(() -> SimulatedProgram.haveEnded(load));
    simulation.run(
        operator,
        "read",
        () -> {
          try (Client client = clients.connect(operator, false)) {
            assertThat(new ProductReader(client, operator, history, false).readAll()).isNotEmpty();
          }
        });
    assertThat(history.check()).isPositive();
  }

  /// Sends a request once. A refusal is returned as its message.
  <T> Object ask(Question<T> question) {
    List<Object> answer = new ArrayList<>();
    ClusterSettings settings =
        new ClusterSettings(
            cluster.addresses(),
            "operator",
            Duration.ofSeconds(5),
            false,
            ClientSecurity.NONE,
            ClusterSettings.DISCOVERY_INTERVAL,
            new Observers(false, null, null));
    simulation.run(
        operator,
        "operate",
        () -> {
          try (Cluster connection = new Cluster(operator, settings)) {
            answer.add(question.ask(new ClusterOperations(connection)));
          } catch (IOException e) {
            answer.add(String.valueOf(e.getMessage()));
          }
        });
    return answer.getFirst();
  }

  /// Returns the message of the refusal, or an empty string.
  String tryOrder(Order order) {
    return (String)
        ask(
            operations -> {
              order.give(operations);
              return "";
            });
  }

  void order(Order order) {
    assertThat(tryOrder(order)).isEmpty();
  }

  List<Partition> partitions() {
    return cluster.image().topics().all().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .toList();
  }

  List<List<Integer>> placement() {
    return partitions().stream().map(Partition::replicas).toList();
  }

  int replicasOn(int broker) {
    return cluster.image().topics().replicaCounts().getOrDefault(broker, 0);
  }

  long leadersOn(int broker) {
    return partitions().stream().filter(each -> each.leader() == broker).count();
  }

  /// Whether exactly these brokers hold the replicas, evenly, and all are in sync.
  boolean isEvenOn(Integer... brokers) {
    Map<Integer, Integer> counts = cluster.image().topics().replicaCounts();
    return counts.keySet().equals(Set.of(brokers))
        && Collections.max(counts.values()) - Collections.min(counts.values()) <= 1
        && partitions().stream().allMatch(each -> each.isFullyInSync() && !each.isReassigning());
  }

  void await(BooleanSupplier condition) {
    simulation.runUntil(condition, LIMIT);
  }

  @Override
  public void close() {
    simulation.close();
  }
}
