package io.millrace.cli.cluster;

import io.millrace.ops.cluster.VoterSilence;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The active controller's description of the metadata quorum, as text: the leader, the voters, and
/// the progress of each node.
///
/// @param states by node
/// @param addresses of the voters
record QuorumReport(
    String summary, Map<Integer, String> states, SortedMap<Integer, String> addresses) {
  private static final long MAX_SILENCE_MS = 5_000;

  /// The report if no controller responds.
  static final QuorumReport UNKNOWN =
      new QuorumReport(
          "NO CONTROLLER answers, so that nothing can be changed",
          Map.of(),
          Collections.emptySortedMap());

  static QuorumReport of(DescribeQuorumResponse response) {
    DescribeQuorumResponse.PartitionData log = response.topics().getFirst().partitions().getFirst();
    Map<Integer, String> states = new TreeMap<>();
    log.observers().forEach(each -> states.put(each.replicaId(), "follows, " + lag(each, log)));
    log.currentVoters()
        .forEach(each -> states.put(each.replicaId(), "votes, " + contact(each, log)));
    states.put(log.leaderId(), "leads");
    SortedMap<Integer, String> addresses = new TreeMap<>();
    for (DescribeQuorumResponse.Node node : response.nodes()) {
      node.listeners()
          .forEach(each -> addresses.put(node.nodeId(), each.host() + ":" + each.port()));
    }
    String summary =
        "controller %d in epoch %d, %d voters"
            .formatted(log.leaderId(), log.leaderEpoch(), log.currentVoters().size());
    return new QuorumReport(summary, states, addresses);
  }

  private static String contact(ReplicaState replica, DescribeQuorumResponse.PartitionData log) {
    long silenceMs = VoterSilence.millis(log, replica);
    if (replica.lastFetchTimestamp() >= 0 && silenceMs > MAX_SILENCE_MS) {
      return "NO CONTACT for " + silenceMs / 1000 + " s";
    }
    return lag(replica, log);
  }

  private static String lag(ReplicaState replica, DescribeQuorumResponse.PartitionData log) {
    return replica.logEndOffset() < 0
        ? "lag unknown"
        : Math.max(0, log.highWatermark() - replica.logEndOffset()) + " records of lag";
  }

  /// Describes a node's role in the metadata quorum.
  String state(int node) {
    return states.getOrDefault(node, states.isEmpty() ? "unknown" : "follows");
  }
}
