package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.PartitionOutcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Moves partitions to other brokers, or cancels such a reassignment (KIP-455).
///
/// During a reassignment, the replica list has the target brokers first, followed by those being
/// removed. The reassignment ends with the ISR change that brings all new replicas in sync
/// ([PartitionChange]).
public record AlterPartitionReassignments(
    List<ReassignPartition> partitions, boolean allowReplicationFactorChange, Placement placement)
    implements Command<List<PartitionOutcome>> {

  /// An operator's reassignments, which pin their partitions.
  public AlterPartitionReassignments(
      List<ReassignPartition> partitions, boolean allowReplicationFactorChange) {
    this(partitions, allowReplicationFactorChange, Placement.PINNED);
  }

  /// The target brokers of a partition, the preferred leader first. Null cancels the current
  /// reassignment.
  public record ReassignPartition(String topic, int partition, @Nullable List<Integer> replicas) {}

  @Override
  public Decision<List<PartitionOutcome>> decide(Situation situation) {
    PartitionChanges changes = new PartitionChanges(situation);
    Set<TopicPartition> seen = new HashSet<>();
    List<PartitionOutcome> answers = new ArrayList<>();
    for (ReassignPartition wanted : partitions) {
      boolean isFirst = seen.add(new TopicPartition(wanted.topic(), wanted.partition()));
      Outcome outcome =
          isFirst ? decide(situation.image(), wanted, changes) : Outcome.repeatedPartition();
      answers.add(new PartitionOutcome(wanted.topic(), wanted.partition(), outcome));
    }
    return new Decision<>(changes.records(), answers);
  }

  Outcome decide(ClusterImage image, ReassignPartition wanted, PartitionChanges changes) {
    Optional<Topic> topic = image.topic(wanted.topic());
    @Nullable Partition partition =
        topic.isEmpty() ? null : topic.get().partition(wanted.partition());
    if (topic.isEmpty() || partition == null) {
      return Outcome.unknownPartition(wanted.topic(), wanted.partition());
    }
    PartitionChange change = changes.of(topic.get(), wanted.partition(), partition);
    @Nullable List<Integer> target = wanted.replicas();
    return target == null
        ? cancel(wanted, change, changes)
        : reassign(image, wanted, target, change, changes);
  }

  private Outcome reassign(
      ClusterImage image,
      ReassignPartition wanted,
      List<Integer> target,
      PartitionChange change,
      PartitionChanges changes) {
    Partition partition = change.before();
    List<Integer> original = partition.originalReplicas();
    Outcome outcome = check(image, wanted.partition(), target);
    if (!outcome.isDone()) {
      return outcome;
    }
    if (!allowReplicationFactorChange && target.size() != partition.replicationFactor()) {
      return Outcome.failed(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          "The partition has %d replicas; changing the replication factor to %d is not allowed"
              .formatted(partition.replicationFactor(), target.size()));
    }
    List<Integer> removing = minus(original, target);
    List<Integer> replicas = new ArrayList<>(target);
    replicas.addAll(removing);
    // Unclean elections give records up to get a leader, not to drop one.
    if ((partition.hasLeader() || !change.rules().allowsUncleanElection())
        && loses(change, replicas)) {
      return invalid(
          "Only %s are in sync, and the assignment of partition %d keeps too few of them"
              .formatted(partition.isr(), wanted.partition()));
    }
    outcome = changes.limits().take(wanted.topic(), List.of(minus(target, partition.replicas())));
    if (!outcome.isDone()) {
      return outcome;
    }
    changes.add(
        change
            .replicas(
                replicas,
                new Partition.Reassignment(removing, minus(target, original)),
                changes.directories())
            .placement(
                new Placement(
                    placement.isPinned() || partition.placement().isPinned(),
                    placement.isBalancing(),
                    placement.isThrottled())));
    return Outcome.DONE;
  }

  private static Outcome cancel(
      ReassignPartition wanted, PartitionChange change, PartitionChanges changes) {
    Partition partition = change.before();
    if (!partition.isReassigning()) {
      return Outcome.failed(
          ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
          "Partition %d of topic '%s' is not being reassigned"
              .formatted(wanted.partition(), wanted.topic()));
    }
    if (!tryRevert(change, changes, change.rules().allowsUncleanElection())) {
      return invalid(
          "Partition %d of topic '%s' cannot go back to %s: too few of them are in sync"
              .formatted(wanted.partition(), wanted.topic(), partition.originalReplicas()));
    }
    // The balancer would start its move again.
    changes.add(partition.placement().isBalancing() ? change.placement(Placement.PINNED) : change);
    return Outcome.DONE;
  }

  /// Makes `change` cancel the reassignment. Returns false, and leaves it as it is, if too few of
  /// the original replicas are in sync. Unclean elections do not change that: they give records up
  /// to get a leader, whereas this could delete the log of a healthy one.
  static boolean tryRevert(PartitionChange change, PartitionChanges changes) {
    return tryRevert(change, changes, false);
  }

  /// @param mayLose as in Kafka, an operator's own cancellation may, with unclean elections
  private static boolean tryRevert(
      PartitionChange change, PartitionChanges changes, boolean mayLose) {
    List<Integer> original = change.before().originalReplicas();
    if (original.isEmpty() || (!mayLose && loses(change, original))) {
      return false;
    }
    // The original order is lost. With the leader first, no election follows the balancer's move.
    List<Integer> replicas = new ArrayList<>(original);
    int leader = change.before().leader();
    if (change.before().placement().isBalancing() && replicas.remove(Integer.valueOf(leader))) {
      replicas.addFirst(leader);
    }
    change.replicas(replicas, Partition.Reassignment.NONE, changes.directories());
    return true;
  }

  /// Whether too few of `replicas` have all committed records. If no replica is known to have them,
  /// the last leader has the most.
  private static boolean loses(PartitionChange change, List<Integer> replicas) {
    Partition partition = change.before();
    boolean isNoneComplete = partition.isr().isEmpty() && partition.elr().isEmpty();
    return isNoneComplete
        ? !replicas.containsAll(partition.lastKnownElr())
        : change.keepsOnlyOfflineCopies(replicas)
            || !PartitionChange.keepsEnough(
                partition.isr(), partition.elr(), replicas, change.rules().minIsr());
  }

  private static List<Integer> minus(List<Integer> list, List<Integer> out) {
    return list.stream().filter(each -> !out.contains(each)).toList();
  }

  private static Outcome check(ClusterImage image, int partition, List<Integer> target) {
    if (target.isEmpty()) {
      return invalid("The assignment of partition %d has no replicas".formatted(partition));
    }
    if (new HashSet<>(target).size() < target.size()) {
      return invalid(
          "The assignment of partition %d names a broker twice: %s".formatted(partition, target));
    }
    for (int id : target) {
      if (image.broker(id).isEmpty()) {
        return invalid(
            "The assignment of partition %d names broker %d, which is not registered"
                .formatted(partition, id));
      }
      if (image.mode(id) == BrokerMode.REMOVED) {
        return invalid(
            "The assignment of partition %d names broker %d, which was removed"
                .formatted(partition, id));
      }
    }
    return Outcome.DONE;
  }

  private static Outcome invalid(String message) {
    return Outcome.failed(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
}
