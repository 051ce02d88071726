package io.millrace.broker.transactions;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.host.Clock;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindOpenTransactionsRequest;
import io.millrace.protocol.message.FindOpenTransactionsRequest.StatePartition;
import io.millrace.protocol.message.FindOpenTransactionsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Asks all transaction coordinators of the cluster about producers.
///
/// @param brokers also reaches this broker
public record OpenTransactions(ClusterMetadata metadata, PeerConnections brokers, Clock clock) {
  private static final short VERSION = 0;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Returns the start times of the transactions that have not ended, by producer id. Throws unless
  /// every coordinator has responded.
  Map<Long, Long> find(List<Long> producerIds) throws IOException, InterruptedException {
    Map<Long, Long> starts = new HashMap<>();
    for (Map.Entry<Integer, List<StatePartition>> leader : byLeader().entrySet()) {
      var request =
          FindOpenTransactionsRequest.builder()
              .producerIds(producerIds)
              .partitions(leader.getValue())
              .build();
      var response =
          (FindOpenTransactionsResponse)
              brokers.send(
                  leader.getKey(),
                  ApiKey.FIND_OPEN_TRANSACTIONS,
                  VERSION,
                  request,
                  clock.deadlineIn(TIMEOUT));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error != ErrorCode.NONE) {
        throw new IOException("broker " + leader.getKey() + " returned " + error);
      }
      response.transactions().forEach(each -> starts.put(each.producerId(), each.startTimeMs()));
    }
    return starts;
  }

  private Map<Integer, List<StatePartition>> byLeader() throws IOException {
    Map<Integer, List<StatePartition>> byLeader = new TreeMap<>();
    Optional<Topic> topic = metadata.committed().topic(StateTopics.TRANSACTIONS);
    if (topic.isEmpty()) {
      return byLeader;
    }
    for (Map.Entry<Integer, Partition> each : topic.get().partitions().entrySet()) {
      Partition partition = each.getValue();
      if (!partition.hasLeader()) {
        throw new IOException(StateTopics.TRANSACTIONS + "-" + each.getKey() + " has no leader");
      }
      byLeader
          .computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
          .add(
              StatePartition.builder()
                  .partitionIndex(each.getKey())
                  .leaderEpoch(partition.leaderEpoch())
                  .build());
    }
    return byLeader;
  }
}
