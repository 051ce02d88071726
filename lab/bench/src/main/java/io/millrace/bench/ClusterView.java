package io.millrace.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/// The state of a cluster as a client sees it: leaders, in-sync replicas and voters. Every wait has
/// a timeout.
public final class ClusterView {
  /// The number of nodes in the clusters of [BrokerKind#createCluster].
  public static final int NODES = 3;

  private static final Duration LIMIT = Duration.ofMinutes(10);
  static final int PARTITIONS_PER_TOPIC = 1000;

  /// A voter with at most this lag counts as caught up, because the log grows all the time.
  private static final long VOTER_LAG = 100;

  private static final long POLL_MS = 20;

  private final Admin admin;

  public ClusterView(Admin admin) {
    this.admin = admin;
  }

  /// The node that leads a partition, or -1.
  public int leader(String topic, int partition) throws Exception {
    org.apache.kafka.common.Node leader =
        describe(List.of(topic)).getFirst().partitions().get(partition).leader();
    return leader == null || leader.isEmpty() ? -1 : leader.id();
  }

  /// The active controller.
  public int controller() throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  /// Creates partitions in topics of at most 1,000 partitions, one request after another, and waits
  /// for their leaders. Returns the topics.
  List<String> createMany(String prefix, int partitions, int replicas) throws Exception {
    var topics = new ArrayList<String>();
    for (int left = partitions; left > 0; left -= PARTITIONS_PER_TOPIC) {
      String topic = prefix + "-" + topics.size();
      int count = Math.min(left, PARTITIONS_PER_TOPIC);
      admin.createTopics(List.of(new NewTopic(topic, count, (short) replicas))).all().get();
      topics.add(topic);
    }
    await(
        "leaders of " + prefix,
        () ->
            partitions(topics).stream()
                    .filter(each -> each.leader() != null && !each.leader().isEmpty())
                    .count()
                == partitions);
    return topics;
  }

  /// Waits until every replica of these topics is in sync and every partition has a leader.
  public void awaitInSync(Collection<String> topics) throws Exception {
    await(
        "every replica of " + topics + " in sync",
        () ->
            partitions(topics).stream()
                .allMatch(
                    each ->
                        each.leader() != null
                            && !each.leader().isEmpty()
                            && each.isr().size() == each.replicas().size()));
  }

  /// Waits until every node is in service again as a broker, every voter has the metadata, and
  /// every replica of these topics is in sync.
  public void awaitWhole(Collection<String> topics) throws Exception {
    await("all brokers", () -> admin.describeCluster().nodes().get().size() == NODES);
    await("all voters up to date", this::votersHaveAll);
    awaitInSync(topics);
  }

  private boolean votersHaveAll() throws Exception {
    QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
    return quorum.voters().stream()
        .allMatch(voter -> voter.logEndOffset() >= quorum.highWatermark() - VOTER_LAG);
  }

  private List<TopicPartitionInfo> partitions(Collection<String> topics) throws Exception {
    return describe(topics).stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  private List<TopicDescription> describe(Collection<String> topics) throws Exception {
    return topics.stream()
        .map(Objects.requireNonNull(admin.describeTopics(topics).allTopicNames().get())::get)
        .map(Objects::requireNonNull)
        .toList();
  }

  /// Waits until the condition holds. A failed request counts as false.
  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadlineNs = System.nanoTime() + LIMIT.toNanos();
    Exception last = new IllegalStateException("the condition never held");
    while (System.nanoTime() < deadlineNs) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (ExecutionException e) {
        last = e;
      }
      Thread.sleep(POLL_MS);
    }
    throw new IllegalStateException("not within " + LIMIT.toMinutes() + " min: " + what, last);
  }
}
