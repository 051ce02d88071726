package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes the ISRs of partitions as their leader proposes (KIP-497, KIP-841, KIP-903). If that
/// completes a reassignment, the reassignment ends.
public record AlterPartition(int brokerId, long brokerEpoch, List<IsrProposal> partitions)
    implements UrgentCommand<AlterPartition.AlteredPartitions> {

  /// An ISR that the leader of `leaderEpoch` proposes. `partitionEpoch` identifies the partition
  /// state that it knows, and `recovering` says whether it is still recovering.
  public record IsrProposal(
      Uuid topicId,
      int partition,
      int leaderEpoch,
      int partitionEpoch,
      List<IsrMember> isr,
      boolean recovering) {}

  /// A broker in a proposed ISR, and its epoch when it last fetched; -1 if that is unknown.
  public record IsrMember(int brokerId, long brokerEpoch) {}

  /// The outcome of the whole command, which fails if the broker epoch is stale, and of each
  /// proposal.
  public record AlteredPartitions(Outcome outcome, List<AlteredPartition> partitions) {}

  /// The outcome of a proposal. If there is no error, `state` is the partition after it.
  public record AlteredPartition(
      Uuid topicId, int partition, Outcome outcome, Optional<Partition> state) {}

  private record PartitionId(Uuid topicId, int partition) {}

  @Override
  public Decision<AlteredPartitions> decide(Situation situation) {
    Outcome outcome = BrokerEpoch.check(situation.image(), brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return Decision.unchanged(new AlteredPartitions(outcome, List.of()));
    }
    PartitionChanges changes = new PartitionChanges(situation);
    Set<PartitionId> seen = new HashSet<>();
    List<AlteredPartition> answers = new ArrayList<>();
    for (IsrProposal proposal : partitions) {
      boolean isFirst = seen.add(new PartitionId(proposal.topicId(), proposal.partition()));
      answers.add(
          isFirst
              ? decide(situation.image(), proposal, changes)
              : refused(proposal, Outcome.repeatedPartition()));
    }
    return new Decision<>(changes.records(), new AlteredPartitions(outcome, answers));
  }

  private AlteredPartition decide(
      ClusterImage image, IsrProposal proposal, PartitionChanges changes) {
    Optional<Topic> topic = image.topic(proposal.topicId());
    if (topic.isEmpty()) {
      return refused(
          proposal, ErrorCode.UNKNOWN_TOPIC_ID, "There is no topic with id " + proposal.topicId());
    }
    @Nullable Partition partition = topic.get().partition(proposal.partition());
    if (partition == null) {
      return refused(
          proposal,
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "Topic '%s' has no partition %d".formatted(topic.get().name(), proposal.partition()));
    }
    Outcome outcome = checkEpochs(partition, proposal);
    if (outcome.isDone()) {
      outcome = checkIsr(image, topic.get().name(), partition, proposal);
    }
    if (!outcome.isDone()) {
      return refused(proposal, outcome);
    }
    Partition after =
        changes.add(
            changes
                .of(topic.get(), proposal.partition(), partition)
                .isr(proposal.isr().stream().map(IsrMember::brokerId).toList())
                .recovering(proposal.recovering()));
    if (after.leader() != brokerId) {
      return refused(
          proposal,
          ErrorCode.NEW_LEADER_ELECTED,
          "The ISR is as proposed, but broker %d leads now".formatted(after.leader()));
    }
    return new AlteredPartition(
        proposal.topicId(), proposal.partition(), Outcome.DONE, Optional.of(after));
  }

  private static AlteredPartition refused(IsrProposal proposal, ErrorCode error, String message) {
    return refused(proposal, Outcome.failed(error, message));
  }

  private static AlteredPartition refused(IsrProposal proposal, Outcome outcome) {
    return new AlteredPartition(
        proposal.topicId(), proposal.partition(), outcome, Optional.empty());
  }

  private Outcome checkEpochs(Partition partition, IsrProposal proposal) {
    if (proposal.leaderEpoch() > partition.leaderEpoch()
        || proposal.partitionEpoch() > partition.partitionEpoch()) {
      return Outcome.failed(
          ErrorCode.NOT_CONTROLLER, "The leader has newer metadata than this controller");
    }
    if (proposal.leaderEpoch() < partition.leaderEpoch()) {
      return Outcome.failed(
          ErrorCode.FENCED_LEADER_EPOCH,
          "The leader epoch is %d, not %d"
              .formatted(partition.leaderEpoch(), proposal.leaderEpoch()));
    }
    if (brokerId != partition.leader()) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST,
          "The leader is broker %d, not %d".formatted(partition.leader(), brokerId));
    }
    if (proposal.partitionEpoch() < partition.partitionEpoch()) {
      return Outcome.failed(
          ErrorCode.INVALID_UPDATE_VERSION,
          "The partition epoch is %d, not %d"
              .formatted(partition.partitionEpoch(), proposal.partitionEpoch()));
    }
    return Outcome.DONE;
  }

  private Outcome checkIsr(
      ClusterImage image, String topic, Partition partition, IsrProposal proposal) {
    List<Integer> isr = proposal.isr().stream().map(IsrMember::brokerId).toList();
    if (new HashSet<>(isr).size() < isr.size() || !partition.replicas().containsAll(isr)) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST,
          "ISR %s is not part of the replicas %s".formatted(isr, partition.replicas()));
    }
    if (!isr.contains(brokerId)) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST, "ISR %s lacks the leader %d".formatted(isr, brokerId));
    }
    if (proposal.recovering() && !partition.recovering()) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST, "The leader has recovered already and cannot go back");
    }
    if (proposal.recovering() && isr.size() > 1) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST,
          "While it is recovering only the leader can be in the ISR, not " + isr);
    }
    for (IsrMember member : proposal.isr()) {
      Optional<String> violation = whyIneligible(image, topic, partition, member);
      if (violation.isPresent()) {
        return Outcome.failed(
            ErrorCode.INELIGIBLE_REPLICA,
            "Broker %d %s".formatted(member.brokerId(), violation.get()));
      }
    }
    return Outcome.DONE;
  }

  /// Returns why a broker cannot be in the ISR. The leader always can, even during controlled
  /// shutdown: it proposes other replicas so that one of them can take over.
  private Optional<String> whyIneligible(
      ClusterImage image, String topic, Partition partition, IsrMember member) {
    Optional<Broker> broker = image.broker(member.brokerId());
    if (broker.isEmpty()) {
      return Optional.of("is not registered");
    }
    if (member.brokerEpoch() != -1 && member.brokerEpoch() != broker.get().epoch()) {
      return Optional.of(
          "has epoch %d, not %d".formatted(broker.get().epoch(), member.brokerEpoch()));
    }
    // The leader of a single-replica partition keeps leading, even while its broker is fenced after
    // a restart.
    if (member.brokerId() == brokerId) {
      return Optional.empty();
    }
    if (broker.get().fenced()) {
      return Optional.of("is fenced");
    }
    if (!broker.get().isOnline(partition.directory(member.brokerId()))) {
      return Optional.of("has its replica in a log directory that is offline");
    }
    if (!partition.isr().contains(member.brokerId())
        && image
            .impairment(member.brokerId(), partition.directory(member.brokerId()), topic)
            .stallsCommits()) {
      return Optional.of("has its replica on a disk that is full or hangs");
    }
    return broker.get().inControlledShutdown() ? Optional.of("is shutting down") : Optional.empty();
  }
}
