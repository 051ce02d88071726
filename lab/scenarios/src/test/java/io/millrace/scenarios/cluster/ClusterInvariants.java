package io.millrace.scenarios.cluster;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.FollowedPartition;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.LedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Invariants that hold between any two steps, whatever has failed. Inspects all nodes at once and
/// never waits.
final class ClusterInvariants {
  private final SimulatedCluster cluster;

  /// The highest high watermark that any leader of each partition has shown. Records below it are
  /// committed for good.
  private final TreeMap<TopicPartition, Long> committed = new TreeMap<>();

  /// The leader of each leader epoch.
  private final TreeMap<TopicPartition, TreeMap<Integer, Integer>> leaders = new TreeMap<>();

  private @Nullable ClusterImage checkedImage;
  private long checks;

  ClusterInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  long checks() {
    return checks;
  }

  /// The committed offset of a partition.
  long committed(TopicPartition partition) {
    return committed.getOrDefault(partition, 0L);
  }

  void check() {
    checks++;
    for (Node node : cluster.nodes()) {
      for (LedPartition led : led(node)) {
        checkLeader(node, led);
      }
    }
    ClusterImage image = cluster.image();
    for (Topic topic : image.topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) ->
                  checkReplicas(new TopicPartition(topic.name(), index), partition));
    }
    if (checkedImage == null || image.offset() != checkedImage.offset()) {
      checkImage(image);
      checkedImage = image;
    }
  }

  private static List<LedPartition> led(Node node) {
    return node.server().map(server -> server.partitions().led()).orElse(List.of());
  }

  private void checkLeader(Node node, LedPartition led) {
    long watermark = led.replica().highWatermark();
    long end = led.log().logEndOffset();
    require(
        watermark <= end || led.isClosed() || led.log().isOffline(),
        "%s: the high watermark %d at %s is beyond the end %d",
        led.name(),
        watermark,
        node.name(),
        end);
    Integer other =
        leaders
            .computeIfAbsent(led.name(), _ -> new TreeMap<>())
            .putIfAbsent(led.leaderEpoch(), node.id());
    require(
        other == null || other == node.id(),
        "%s: brokers %s and %d lead in epoch %d",
        led.name(),
        other,
        node.id(),
        led.leaderEpoch());
    committed.merge(led.name(), watermark, Math::max);
  }

  /// The leader, and every replica eligible to become leader, has all committed records.
  private void checkReplicas(TopicPartition name, Partition partition) {
    List<Integer> eligible = new ArrayList<>(partition.isr());
    eligible.addAll(partition.elr());
    for (int id : eligible) {
      Node node = cluster.node(id);
      Optional<HostedPartition> hosted = hosted(node, name);
      if (hosted.isEmpty() || hosted.get().log().isOffline()) {
        continue;
      }
      long end = hosted.get().log().logEndOffset();
      require(
          end >= committed(name),
          "%s: broker %d is in sync or eligible (%s) and ends at %d, but %d is committed",
          name,
          id,
          partition,
          end,
          committed(name));
    }
  }

  private static Optional<HostedPartition> hosted(Node node, TopicPartition name) {
    if (node.server().isEmpty()) {
      return Optional.empty();
    }
    Optional<LedPartition> led = node.server().get().partitions().find(name);
    if (led.isPresent()) {
      return Optional.of(led.get());
    }
    Optional<FollowedPartition> followed = node.server().get().partitions().findFollowed(name);
    return followed.map(partition -> partition);
  }

  /// Checks the metadata invariants after every decision.
  private static void checkImage(ClusterImage image) {
    for (Topic topic : image.topics().all()) {
      topic
          .partitions()
          .forEach((index, partition) -> checkPartition(image, topic, index, partition));
    }
  }

  private static void checkPartition(
      ClusterImage image, Topic topic, int index, Partition partition) {
    String name = topic.name() + "-" + index;
    require(
        !partition.hasLeader() || partition.isr().contains(partition.leader()),
        "%s: the leader is not in sync: %s",
        name,
        partition);
    require(
        partition.replicas().containsAll(partition.isr()),
        "%s: who is in sync is no replica: %s",
        name,
        partition);
    require(
        partition.elr().stream().noneMatch(partition.isr()::contains),
        "%s: a replica is both in sync and eligible: %s",
        name,
        partition);
    for (int id : partition.isr()) {
      boolean isFenced = image.broker(id).map(ClusterInvariants::isFenced).orElse(true);
      require(
          !isFenced || (partition.isr().size() == 1 && !partition.hasLeader()),
          "%s: the fenced broker %d is in sync: %s",
          name,
          id,
          partition);
    }
  }

  private static boolean isFenced(Broker broker) {
    return broker.state().fenced();
  }

  @FormatMethod
  private static void require(
      boolean holds, @FormatString String what, @Nullable Object... values) {
    if (!holds) {
      throw new AssertionError("invariant: " + what.formatted(values));
    }
  }
}
