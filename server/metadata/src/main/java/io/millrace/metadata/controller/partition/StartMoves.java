package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import java.util.List;

/// Starts moves of the balancer, and returns how many. A move is skipped if its partition or its
/// target has changed since it was planned.
public record StartMoves(List<Move> moves) implements Command<Integer> {
  private static final AlterPartitionReassignments REASSIGN =
      new AlterPartitionReassignments(List.of(), false, new Placement(false, true, true));

  @Override
  public Decision<Integer> decide(Situation situation) {
    ClusterImage image = situation.image();
    PartitionChanges changes = new PartitionChanges(situation);
    if (situation.brokerSettings().get(BrokerKeys.BALANCER_PAUSED)) {
      return Decision.unchanged(0);
    }
    for (Move move : moves) {
      TopicPartition name = move.partition();
      Partition partition = image.partition(name).orElse(null);
      if (partition == null || !isCurrent(image, move, partition)) {
        continue;
      }
      if (move.goal() == Move.Goal.LEADERS) {
        changes.add(
            changes
                .of(image.topic(name.topic()).orElseThrow(), name.partition(), partition)
                .replicas(move.to(), Partition.Reassignment.NONE, changes.directories())
                .preferred());
      } else {
        changes.directories().prefer(move.directories());
        var _ =
            REASSIGN.decide(
                image,
                new AlterPartitionReassignments.ReassignPartition(
                    name.topic(), name.partition(), move.to()),
                changes);
      }
    }
    return new Decision<>(changes.records(), changes.records().size());
  }

  private static boolean isCurrent(ClusterImage image, Move move, Partition partition) {
    return partition.replicas().equals(move.from())
        && partition.hasLeader()
        && (!partition.isReassigning() || partition.isStalledBalancing())
        && (!partition.placement().isPinned() || move.goal() == Move.Goal.RESTORE)
        && move.adding().stream()
            .allMatch(
                id ->
                    image.mode(id) == BrokerMode.NORMAL
                        && image.broker(id).filter(Broker::isActive).isPresent());
  }
}
