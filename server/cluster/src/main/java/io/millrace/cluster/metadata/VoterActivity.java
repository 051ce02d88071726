package io.millrace.cluster.metadata;

import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.DescribeQuorumResponse;
import java.util.List;

/// Finds out from the leader whether a voter runs. A node that cannot reach the voter itself may
/// only be kept out by a firewall.
final class VoterActivity {
  /// The leader derives its timestamps from two clocks, so they vary a little without a response.
  private static final long TOLERANCE_MS = 400;

  static final DescribeQuorumRequest REQUEST =
      DescribeQuorumRequest.builder()
          .topics(
              List.of(
                  DescribeQuorumRequest.TopicData.builder()
                      .topicName(LocalMetadataLog.PARTITION.topic())
                      .partitions(
                          List.of(
                              DescribeQuorumRequest.PartitionData.builder()
                                  .partitionIndex(0)
                                  .build()))
                      .build()))
          .build();

  enum State {
    RUNNING,
    SILENT,
    UNKNOWN
  }

  private VoterActivity() {}

  /// Compares two descriptions by the leader, which are several heartbeats apart.
  static State between(
      int voterId,
      DescribeQuorumResponse.PartitionData first,
      DescribeQuorumResponse.PartitionData second) {
    if (second.leaderId() == voterId) {
      return State.RUNNING;
    }
    if (first.leaderEpoch() != second.leaderEpoch()) {
      return State.UNKNOWN; // A new leader begins with the time of its election.
    }
    return lastResponseMs(voterId, second) > lastResponseMs(voterId, first) + TOLERANCE_MS
        ? State.RUNNING
        : State.SILENT;
  }

  private static long lastResponseMs(int voterId, DescribeQuorumResponse.PartitionData quorum) {
    return quorum.currentVoters().stream()
        .filter(each -> each.replicaId() == voterId)
        .mapToLong(DescribeQuorumResponse.ReplicaState::lastFetchTimestamp)
        .max()
        .orElse(-1);
  }
}
