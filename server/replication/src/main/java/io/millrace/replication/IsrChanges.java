package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.function.Consumer;

/// Proposes in-sync replicas to the controller (AlterPartition, KIP-497).
@FunctionalInterface
public interface IsrChanges {
  /// Sends a proposal. The caller holds no lock, and has at most one proposal in flight per
  /// partition. `answer` is called once, on any task, possibly before this method returns.
  void propose(Proposal proposal, Consumer<Outcome> answer);

  /// The ISR that a leader proposes. It is valid only if the partition still has this leader epoch
  /// and partition epoch.
  record Proposal(
      Uuid topicId,
      TopicPartition partition,
      int leaderEpoch,
      int partitionEpoch,
      List<Member> isr) {}

  /// A replica and the epoch of its broker, -1 if the leader does not know it (KIP-903).
  record Member(int brokerId, long brokerEpoch) {}

  /// The outcome of a proposal.
  sealed interface Outcome {
    /// The controller accepted it: `isr` are the in-sync replicas now.
    record Accepted(int leaderEpoch, int partitionEpoch, List<Integer> isr) implements Outcome {}

    /// The controller rejected it and changed nothing.
    record Refused(ErrorCode error) implements Outcome {}

    /// No response arrived. The controller may have accepted the proposal, or may still do so.
    record Unknown() implements Outcome {}
  }
}
