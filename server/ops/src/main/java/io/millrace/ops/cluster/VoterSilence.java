package io.millrace.ops.cluster;

import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import java.time.Duration;
import java.util.List;

/// Finds the voters that are down. Their lag does not show that while the metadata are quiet.
public final class VoterSilence {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private VoterSilence() {}

  /// The time since the leader has heard from a node, by the leader's clock.
  public static long millis(PartitionData quorum, ReplicaState node) {
    long newestMs =
        quorum.currentVoters().stream().mapToLong(ReplicaState::lastFetchTimestamp).max().orElse(0);
    return newestMs - node.lastFetchTimestamp();
  }

  /// The ids of the voters that have been silent for more than 30 seconds.
  public static List<Integer> downIn(PartitionData quorum) {
    return quorum.currentVoters().stream()
        .filter(
            each ->
                each.replicaId() != quorum.leaderId() && millis(quorum, each) > LIMIT.toMillis())
        .map(ReplicaState::replicaId)
        .toList();
  }
}
