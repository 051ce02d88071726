package io.millrace.metadata.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.balance.BrokerView.Role;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Brokers and topics on which plans are carried out at once.
final class PlannedCluster {
  static final long DISK_BYTES = 1_000_000;

  final TreeMap<String, Topic> topics = new TreeMap<>();
  final TreeMap<Integer, String> racks = new TreeMap<>();
  final Map<Integer, Role> roles = new HashMap<>();
  final Map<TopicPartition, Long> sizes = new HashMap<>();

  /// The replicas that were copied.
  int copies;

  private final Set<Goal> unfinished = EnumSet.noneOf(Goal.class);

  void addBrokers(int count, IntFunction<String> rack) {
    for (int i = 0; i < count; i++) {
      racks.put(racks.size(), rack.apply(racks.size()));
    }
  }

  void addTopic(String name, int partitions, IntFunction<List<Integer>> replicas) {
    topics.put(name, Topic.empty(name, new Uuid(1, topics.size())));
    for (int index = 0; index < partitions; index++) {
      place(new TopicPartition(name, index), replicas.apply(index), Placement.FREE);
    }
  }

  void place(TopicPartition name, List<Integer> replicas, Placement placement) {
    Partition partition =
        new Partition(
            replicas,
            List.of(),
            Partition.Reassignment.NONE,
            Partition.InSync.of(replicas),
            Partition.Leadership.first(replicas.getFirst()),
            0,
            -1,
            placement);
    topics.put(name.topic(), topic(name.topic()).with(name.partition(), partition));
  }

  Stream<Partition> partitions() {
    return topics.values().stream().flatMap(topic -> topic.partitions().values().stream());
  }

  Partition partition(TopicPartition name) {
    return Objects.requireNonNull(topic(name.topic()).partition(name.partition()));
  }

  Topic topic(String name) {
    return Objects.requireNonNull(topics.get(name));
  }

  Plan plan() {
    List<BrokerView> brokers =
        racks.keySet().stream()
            .map(
                id ->
                    new BrokerView(
                        id,
                        racks.getOrDefault(id, ""),
                        roles.getOrDefault(id, Role.AVAILABLE),
                        Integer.MAX_VALUE,
                        disk(id),
                        roles.get(id) == Role.LOST,
                        Set.of()))
            .toList();
    return Planner.plan(
        topics.values(), brokers, new Planner.Options(EnumSet.allOf(Goal.class), 80, unfinished));
  }

  DiskUse disk(int broker) {
    Map<DiskUse.Replica, Long> held = new HashMap<>();
    sizes.forEach(
        (name, size) -> {
          if (partition(name).isOn(broker)) {
            held.put(new DiskUse.Replica(topic(name.topic()).id(), name.partition()), size);
          }
        });
    return new DiskUse(
        DISK_BYTES, held.values().stream().mapToLong(size -> size).sum(), held, List.of());
  }

  /// Plans, and carries out the first `limit` moves, until nothing is planned. Fails if the cluster
  /// returns to an earlier placement. Returns the number of plans with moves.
  int settle(int limit) {
    Set<Integer> seen = new HashSet<>();
    int rounds = 0;
    for (Plan plan = plan(); !plan.moves().isEmpty(); plan = plan()) {
      unfinished.clear();
      plan.moves().forEach(move -> unfinished.add(move.goal()));
      plan.moves().stream().limit(limit).forEach(this::apply);
      assertThat(seen.add(partitions().map(Partition::replicas).toList().toString().hashCode()))
          .as("a new placement in round %d", rounds)
          .isTrue();
      rounds++;
    }
    unfinished.clear();
    return rounds;
  }

  private void apply(Move move) {
    Partition before = partition(move.partition());
    if (!before.replicas().equals(move.from())
        || Set.copyOf(move.to()).size() != move.from().size()) {
      throw new AssertionError(move + " does not fit " + before);
    }
    copies += move.adding().size();
    place(move.partition(), move.to(), before.placement());
  }

  IntSummaryStatistics replicas() {
    return count(Partition::replicas);
  }

  IntSummaryStatistics leaders() {
    return count(partition -> partition.replicas().subList(0, 1));
  }

  private IntSummaryStatistics count(Function<Partition, List<Integer>> brokers) {
    int[] counts = new int[racks.size()];
    partitions().forEach(partition -> brokers.apply(partition).forEach(id -> counts[id]++));
    return racks.keySet().stream()
        .filter(id -> !roles.containsKey(id))
        .mapToInt(id -> counts[id])
        .summaryStatistics();
  }

  long racksOf(Partition partition) {
    return partition.replicas().stream().map(racks::get).distinct().count();
  }
}
