package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Corrects the log directories of a broker's replicas in the metadata (KIP-858).
///
/// If the old directory is offline, the replica was recreated in the new one, and has lost its
/// records. The broker sends this only when it knows that the old directory is gone for good.
///
/// [Uuid#LOST_DIRECTORY] says that the log of a replica lacks records that others have, and
/// [Uuid#asUnusable] that it cannot be opened for now. In the latter case the replica stays
/// eligible to lead: it still has its records when it returns. A replica whose move to an offline
/// directory has failed goes back by way of that placeholder.
public record AssignReplicas(int brokerId, long brokerEpoch, List<ReplicaDirectory> replicas)
    implements Command<AssignReplicas.AssignedReplicas> {

  /// The log directory of a broker's replica.
  public record ReplicaDirectory(Uuid topicId, int partition, Uuid directory) {}

  /// The outcome of the whole command, which fails if the broker epoch is stale, and of each
  /// replica in request order.
  public record AssignedReplicas(Outcome outcome, List<Outcome> replicas) {}

  private record ReplicaId(Uuid topicId, int partition) {}

  @Override
  public Decision<AssignedReplicas> decide(Situation situation) {
    Outcome outcome = BrokerEpoch.check(situation.image(), brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return Decision.unchanged(new AssignedReplicas(outcome, List.of()));
    }
    PartitionChanges changes = new PartitionChanges(situation);
    Set<ReplicaId> seen = new HashSet<>();
    List<Outcome> answers = new ArrayList<>();
    for (ReplicaDirectory replica : replicas) {
      boolean isFirst = seen.add(new ReplicaId(replica.topicId(), replica.partition()));
      answers.add(
          isFirst ? assign(situation.image(), replica, changes) : Outcome.repeatedPartition());
    }
    return new Decision<>(changes.records(), new AssignedReplicas(outcome, answers));
  }

  private Outcome assign(ClusterImage image, ReplicaDirectory replica, PartitionChanges changes) {
    Optional<Topic> topic = image.topic(replica.topicId());
    if (topic.isEmpty()) {
      return Outcome.failed(
          ErrorCode.UNKNOWN_TOPIC_ID, "There is no topic with id " + replica.topicId());
    }
    @Nullable Partition partition = topic.get().partition(replica.partition());
    if (partition == null) {
      return Outcome.failed(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "Topic '%s' has no partition %d".formatted(topic.get().name(), replica.partition()));
    }
    if (!partition.isOn(brokerId)) {
      return Outcome.failed(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "Broker %d holds no replica of partition %d of topic '%s'"
              .formatted(brokerId, replica.partition(), topic.get().name()));
    }
    if (replica.directory().equals(Uuid.LOST_DIRECTORY)
        && partition.isComplete(brokerId)
        && !partition.isCompleteWithout(brokerId)) {
      // The other replicas are lost too or out of sync, which the broker does not know yet. This
      // replica is the best that remains.
      return Outcome.DONE;
    }
    PartitionChange change =
        changes
            .of(topic.get(), replica.partition(), partition)
            .directory(brokerId, replica.directory());
    Broker broker = image.broker(brokerId).orElseThrow();
    Uuid before = partition.directory(brokerId);
    boolean hasOldLog = broker.isOnline(replica.directory().asUnusable());
    if (!broker.isOnline(before) && !broker.isOnline(before.asUnusable()) && !hasOldLog) {
      change.lost(brokerId);
    }
    changes.add(change);
    return Outcome.DONE;
  }
}
