package io.millrace.cli.cluster;

import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import java.io.IOException;
import java.util.List;

/// Checks that the voters keep a majority without a node. The leader checks this too. But it waits
/// for the majority, and would still take the vote after the command was interrupted and the drain
/// cancelled.
final class RemainingVoters {
  /// The leader derives its timestamps from two clocks, so they vary a little without a response.
  static final long TIMESTAMP_TOLERANCE_MS = 400;

  /// With [Retries#pause], the 5 s that the message names.
  private static final int MAX_POLLS = 10;

  interface Pause {
    void await() throws InterruptedException;
  }

  private RemainingVoters() {}

  /// Only new responses to the leader count, because a voter may have died a moment ago.
  static void requireMajorityWithout(int node, Retries.Request<PartitionData> quorum, Pause pause)
      throws IOException, InterruptedException {
    PartitionData before = quorum.send();
    PartitionData now = before;
    for (int polls = 0; RemoveVoter.voters(now).contains(node); polls++) {
      int others = now.currentVoters().size() - 1;
      List<Integer> silent = silentSince(before, now).stream().filter(id -> id != node).toList();
      if (silent.isEmpty() || others - silent.size() > others / 2) {
        return;
      }
      if (polls == MAX_POLLS) {
        throw new IOException(
            "without node %d the voters have no majority: %s did not respond to the leader within 5 s. Start at least one of them"
                .formatted(node, silent));
      }
      pause.await();
      now = quorum.send();
      if (now.leaderEpoch() != before.leaderEpoch()) {
        // A new leader starts its timestamps afresh, also for voters that are down.
        before = now;
      }
    }
  }

  private static List<Integer> silentSince(PartitionData before, PartitionData now) {
    return now.currentVoters().stream()
        .filter(voter -> voter.replicaId() != now.leaderId() && !hasResponded(voter, before))
        .map(ReplicaState::replicaId)
        .toList();
  }

  private static boolean hasResponded(ReplicaState voter, PartitionData before) {
    return before.currentVoters().stream()
        .filter(each -> each.replicaId() == voter.replicaId())
        .anyMatch(
            each ->
                voter.lastFetchTimestamp() > each.lastFetchTimestamp() + TIMESTAMP_TOLERANCE_MS);
  }
}
