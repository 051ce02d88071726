package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Starts assigned partitions at their committed offsets, or else at the offsets that their leaders
/// return. An unresponsive leader or a deleted topic blocks neither other partitions nor the group.
///
/// Offsets are fetched by topic id. By name, a topic that is deleted at that moment would appear to
/// have none, and would be read again from its beginning if it is undeleted.
final class PartitionStarter {
  /// How long the rebalance waits for leaders. A new topic's leaders take a moment to appear.
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);

  /// Callbacks to the group work.
  interface Owner {
    /// Starts the partitions that have a position. Returns the others that are still assigned.
    List<AssignedPartition> begin(
        List<AssignedPartition> given,
        Map<TopicPartition, CommitPosition> positions,
        boolean areCommitted);

    void failed(ClientException reason);
  }

  private final Cluster cluster;
  private final GroupOffsets offsets;
  private final PartitionTaskFactory taskFactory;
  private final Start start;
  private final StopSignal stop;
  private final Owner owner;

  PartitionStarter(
      GroupWork.Parts parts, PartitionTaskFactory taskFactory, StopSignal stop, Owner owner) {
    this.cluster = parts.cluster();
    this.offsets = parts.offsets();
    this.taskFactory = taskFactory;
    this.start = parts.start();
    this.stop = stop;
    this.owner = owner;
  }

  /// Starts the partitions. Those that are not ready soon start in the background.
  void begin(List<AssignedPartition> given) throws InterruptedException {
    List<AssignedPartition> left = beginCommitted(given);
    Deadline deadline = cluster.host().clock().deadlineIn(LEADER_TIMEOUT);
    for (int failures = 0; !left.isEmpty(); failures++) {
      left = beginUncommitted(left, deadline);
      if (left.isEmpty() || cluster.host().clock().isPast(deadline)) {
        break;
      } else if (stop.await(cluster.pause(failures))) {
        return;
      }
      left = beginCommitted(left);
    }
    beginLater(left, 0);
  }

  /// Starts the partitions that have a committed offset, and returns the others.
  private List<AssignedPartition> beginCommitted(List<AssignedPartition> given)
      throws InterruptedException {
    cluster.metadata().followAll(given.stream().map(each -> each.partition.topic()).toList());
    Deadline deadline = cluster.host().clock().deadlineIn(LEADER_TIMEOUT);
    given.stream()
        .filter(each -> currentTopic(each) == null)
        .map(each -> each.partition.topic())
        .distinct()
        .forEach(topic -> describe(topic, deadline));
    Map<TopicPartition, Uuid> unchecked = new TreeMap<>();
    for (AssignedPartition each : given) {
      Uuid topic = currentTopic(each);
      if (topic != null && !topic.equals(each.topicWithoutOffset)) {
        unchecked.put(each.partition, topic);
      }
    }
    Map<TopicPartition, CommitPosition> committed = fetchCommitted(unchecked);
    for (AssignedPartition each : given) {
      CommitPosition position = committed.get(each.partition);
      if (position != null && position.offset() < 0) {
        each.topicWithoutOffset = position.topic();
        committed.remove(each.partition);
      }
    }
    return owner.begin(given, committed, true);
  }

  private void describe(String topic, Deadline deadline) {
    try {
      cluster.metadata().describe(topic, deadline);
    } catch (ClientException.TimedOut e) {
      // The next attempt asks again.
    } catch (ClientException.Refused e) {
      if (!Commits.isAboutMissingTopic(e)) {
        throw e;
      }
    }
  }

  /// Returns null if the metadata lacks the partition.
  private @Nullable Uuid currentTopic(AssignedPartition assigned) {
    TopicView view = cluster.metadata().view().topic(assigned.partition.topic());
    return view == null || assigned.partition.partition() >= view.partitions().size()
        ? null
        : view.id();
  }

  /// Retries until stopped, because the group relies on this member.
  private Map<TopicPartition, CommitPosition> fetchCommitted(Map<TopicPartition, Uuid> partitions)
      throws InterruptedException {
    for (int failures = 0; !partitions.isEmpty(); failures++) {
      try {
        taskFactory.takeOver(partitions.keySet());
        return offsets.committedByTopicId(partitions);
      } catch (ClientException.TimedOut e) {
        if (stop.await(cluster.pause(failures))) {
          break;
        }
      }
    }
    return new TreeMap<>();
  }

  /// Starts the partitions that have no committed offset, if their leaders return a start offset by
  /// the deadline. Returns the others.
  private List<AssignedPartition> beginUncommitted(
      List<AssignedPartition> given, Deadline deadline) {
    List<AssignedPartition> uncommitted = given.stream().filter(this::hasNoOffset).toList();
    Map<TopicPartition, Long> found =
        start.of(uncommitted.stream().map(each -> each.partition).toList(), deadline);
    Map<TopicPartition, CommitPosition> positions = new TreeMap<>();
    for (AssignedPartition each : uncommitted) {
      Uuid topic = each.topicWithoutOffset;
      Long offset = found.get(each.partition);
      // The lookup may have revealed another topic id.
      if (topic != null && offset != null && hasNoOffset(each)) {
        positions.put(each.partition, new CommitPosition(topic, offset));
      }
    }
    return owner.begin(given, positions, false);
  }

  private boolean hasNoOffset(AssignedPartition assigned) {
    Uuid topic = currentTopic(assigned);
    return topic != null && topic.equals(assigned.topicWithoutOffset);
  }

  /// Queries each leader in its own task, and retries the remaining partitions with their current
  /// leaders.
  private void beginLater(List<AssignedPartition> left, int failures) {
    Map<Integer, List<AssignedPartition>> byLeader = new TreeMap<>();
    for (AssignedPartition each : left) {
      Node leader = cluster.leader(each.partition);
      byLeader
          .computeIfAbsent(leader == null ? -1 : leader.id(), id -> new ArrayList<>())
          .add(each);
    }
    byLeader.forEach(
        (leader, some) ->
            cluster
                .host()
                .tasks()
                .start(
                    "start partitions of leader " + leader,
                    () -> {
                      if (stop.await(cluster.pause(failures))) {
                        return;
                      }
                      try {
                        beginLater(
                            beginUncommitted(beginCommitted(some), Deadline.NEVER), failures + 1);
                      } catch (ClientException e) {
                        owner.failed(e);
                      }
                    }));
  }
}
