package io.millrace.bench.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Keeps moving the followers of a topic with two replicas on three nodes, one partition after the
/// other. Leaders stay where they are, so clients need not follow them.
public final class ReplicaMover {
  private static final int CONCURRENT_MOVES = 6;
  private static final Duration POLL = Duration.ofMillis(200);

  private final Admin admin;
  private final String topic;
  private final List<Integer> nodes;

  public ReplicaMover(Admin admin, String topic, List<Integer> nodes) {
    this.admin = admin;
    this.topic = topic;
    this.nodes = nodes;
  }

  /// Limits what each node sends and fetches for replicas that are not in sync.
  public void throttle(long bytesPerSecond) throws ExecutionException, InterruptedException {
    setOnBothSides(new ConfigResource(ConfigResource.Type.TOPIC, topic), "replicas", "*");
    for (int node : nodes) {
      var broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
      setOnBothSides(broker, "rate", Long.toString(bytesPerSecond));
    }
  }

  private void setOnBothSides(ConfigResource resource, String name, String value)
      throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changes =
        Stream.of("leader", "follower")
            .map(side -> new ConfigEntry(side + ".replication.throttled." + name, value))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }

  /// Moves replicas until `isOver`, and returns the number of moves that were completed.
  public int moveUntil(BooleanSupplier isOver) throws ExecutionException, InterruptedException {
    var moves = new Moves(nodes, CONCURRENT_MOVES);
    while (!isOver.getAsBoolean()) {
      var request = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
      moves
          .advance(replicas())
          .forEach(
              (partition, target) ->
                  request.put(
                      new TopicPartition(topic, partition),
                      Optional.of(new NewPartitionReassignment(target))));
      if (!request.isEmpty()) {
        admin.alterPartitionReassignments(request).all().get();
      }
      Thread.sleep(POLL);
    }
    return moves.completed();
  }

  private List<List<Integer>> replicas() throws ExecutionException, InterruptedException {
    var described = admin.describeTopics(List.of(topic)).allTopicNames().get();
    return Objects.requireNonNull(described.get(topic)).partitions().stream()
        .map(partition -> partition.replicas().stream().map(Node::id).toList())
        .toList();
  }
}
