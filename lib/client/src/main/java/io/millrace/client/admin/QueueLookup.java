package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQueueRequest;
import io.millrace.protocol.message.DescribeQueueResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks partition leaders what the records of a share group wait for. Apache Kafka cannot tell.
final class QueueLookup {
  private static final int NEWEST = 0;

  /// The coordinator's numbers can stand in, so a leader that hangs is not awaited for long.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final Cluster cluster;

  QueueLookup(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Replaces the stored status of each partition whose leader knows more.
  void refine(String group, Map<TopicPartition, QueueStatus> statuses) {
    Map<String, TopicView> topics = new TreeMap<>();
    Map<Node, List<TopicPartition>> byLeader = new TreeMap<>(Comparator.comparingInt(Node::id));
    for (TopicPartition partition : statuses.keySet()) {
      if (!topics.containsKey(partition.topic())) {
        describe(partition.topic()).ifPresent(topic -> topics.put(topic.name(), topic));
      }
      Node leader = cluster.metadata().view().leader(partition);
      if (leader != null && topics.containsKey(partition.topic())) {
        byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(partition);
      }
    }
    byLeader.forEach(
        (leader, partitions) -> {
          List<DescribeQueueResponse.DescribedQueue> queues =
              ask(leader, group, partitions, topics);
          for (int i = 0; i < queues.size() && i < partitions.size(); i++) {
            DescribeQueueResponse.DescribedQueue queue = queues.get(i);
            statuses.computeIfPresent(
                partitions.get(i), (partition, stored) -> merge(stored, queue));
          }
        });
  }

  private Optional<TopicView> describe(String topic) {
    try {
      return Optional.of(cluster.metadata().describe(topic, cluster.patience()));
    } catch (ClientException.Refused e) {
      return Optional.empty(); // It was deleted meanwhile.
    }
  }

  /// Empty if the leader does not respond, or runs an older version.
  private List<DescribeQueueResponse.DescribedQueue> ask(
      Node leader, String group, List<TopicPartition> partitions, Map<String, TopicView> topics) {
    DescribeQueueRequest request =
        DescribeQueueRequest.builder()
            .groupId(group)
            .partitions(
                partitions.stream()
                    .map(
                        each ->
                            new DescribeQueueRequest.QueuePartition(
                                Objects.requireNonNull(topics.get(each.topic())).id(),
                                each.partition(),
                                List.of()))
                    .toList())
            .build();
    Deadline deadline =
        cluster.requestDeadline().earlier(cluster.host().clock().deadlineIn(PATIENCE));
    try {
      return ((DescribeQueueResponse)
              cluster.once(
                  leader.endpoint(),
                  VersionedRequest.of(ApiKey.DESCRIBE_QUEUE, NEWEST, request),
                  deadline))
          .partitions();
    } catch (IOException e) {
      cluster.metadata().refresh();
      return List.of();
    }
  }

  private static QueueStatus merge(QueueStatus stored, DescribeQueueResponse.DescribedQueue queue) {
    if (!queue.loaded()) {
      String problem = queue.problem() == null ? stored.problem() : queue.problem();
      return new QueueStatus(
          stored.startOffset(), stored.lag(), null, queue.expired(), null, null, problem, null);
    }
    QueueStatus.Counts counts =
        new QueueStatus.Counts(
            queue.unread(),
            queue.ready(),
            queue.acquired(),
            queue.waitingForKey(),
            queue.waitingForRetry(),
            queue.scheduled(),
            queue.waitingForDeadLetterTopic());
    DescribeQueueResponse.QueueBlocker blocker = queue.blocker();
    return new QueueStatus(
        queue.startOffset(),
        counts.total(),
        counts,
        queue.expired(),
        time(queue.nextDueMs()),
        queue.fullLimit(),
        queue.problem(),
        blocker == null
            ? null
            : new QueueStatus.Blocker(
                blocker.offset(),
                blocker.key(),
                blocker.state(),
                blocker.deliveryCount(),
                blocker.memberId(),
                time(blocker.untilMs()),
                blocker.recordsBehind()));
  }

  private static @Nullable Instant time(long epochMs) {
    return epochMs < 0 ? null : Instant.ofEpochMilli(epochMs);
  }
}
