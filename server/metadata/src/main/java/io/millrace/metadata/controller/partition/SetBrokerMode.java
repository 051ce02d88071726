package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sets the mode of a broker, and moves leaders accordingly. The balancer moves the replicas.
///
/// Of an operator's orders the latest wins: a drain cancels the reassignments to its broker, and
/// unpins the partitions on it.
public record SetBrokerMode(int brokerId, BrokerMode mode) implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    Broker broker = situation.image().broker(brokerId).orElse(null);
    if (broker == null) {
      return Decision.unchanged(
          Outcome.failed(ErrorCode.BROKER_ID_NOT_REGISTERED, "there is no broker " + brokerId));
    }
    Optional<String> refusal = refusal(situation.image(), broker);
    if (refusal.isPresent()) {
      return Decision.unchanged(Outcome.failed(ErrorCode.INVALID_REQUEST, refusal.get()));
    }
    List<MetadataRecord> records = new ArrayList<>();
    if (broker.mode() != mode) {
      records.add(broker.change().mode(mode.id()).build());
    }
    PartitionChanges changes = new PartitionChanges(situation.after(records));
    switch (mode) {
      case NORMAL ->
          changes.all(
              partition -> partition.replicas().getFirst() == brokerId, PartitionChange::preferred);
      case MAINTENANCE -> changes.all(partition -> partition.leader() == brokerId);
      case DRAINING ->
          changes.all(partition -> partition.isOn(brokerId), change -> drain(change, changes));
      case REMOVED -> {}
    }
    records.addAll(changes.records());
    return new Decision<>(records, Outcome.DONE);
  }

  private void drain(PartitionChange change, PartitionChanges changes) {
    Unpin.unpin(change);
    if (change.before().adding().contains(brokerId)) {
      var _ = AlterPartitionReassignments.tryRevert(change, changes);
    }
  }

  private Optional<String> refusal(ClusterImage image, Broker broker) {
    if (broker.mode() == BrokerMode.REMOVED && mode != BrokerMode.REMOVED) {
      return Optional.of(
          "broker %d was removed: finish that with 'millrace cluster remove %d'"
              .formatted(brokerId, brokerId));
    }
    if (broker.mode() == BrokerMode.DRAINING && mode == BrokerMode.MAINTENANCE) {
      return Optional.of(
          "broker %d is draining: end that with 'millrace cluster drain %d --cancel'"
              .formatted(brokerId, brokerId));
    }
    int held = image.topics().replicaCounts().getOrDefault(brokerId, 0);
    if (mode == BrokerMode.REMOVED && held > 0) {
      return Optional.of(
          "broker %d still holds %d replicas: drain it first".formatted(brokerId, held));
    }
    return mode.isLeaving() ? lackOfSuccessors(image) : Optional.empty();
  }

  private Optional<String> lackOfSuccessors(ClusterImage image) {
    List<Integer> others =
        image.brokers().values().stream()
            .filter(each -> each.id() != brokerId && !each.fenced() && !each.mode().isLeaving())
            .map(Broker::id)
            .toList();
    if (others.isEmpty()) {
      return Optional.of(
          "broker %d is the last one that runs: add a broker first".formatted(brokerId));
    }
    List<TopicPartition> stuck = new ArrayList<>();
    for (Topic topic : image.topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                List<Integer> replicas =
                    partition.adding().contains(brokerId)
                        ? partition.originalReplicas()
                        : partition.targetReplicas();
                if (replicas.contains(brokerId) && replicas.containsAll(others)) {
                  stuck.add(new TopicPartition(topic.name(), index));
                }
              });
    }
    return stuck.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%d partitions are on every other broker that runs, such as %s: add a broker, or give them fewer replicas"
                .formatted(stuck.size(), stuck.getFirst()));
  }
}
