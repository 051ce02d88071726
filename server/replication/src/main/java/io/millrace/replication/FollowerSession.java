package io.millrace.replication;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/// The follower's side of a fetch session (KIP-227). It remembers what the leader knows, so that a
/// request lists only changed partitions. Used by one task.
final class FollowerSession {
  private final FetcherOptions options;
  private final Map<PartitionKey, Told> told = new LinkedHashMap<>();
  private int id = FetchSession.NO_SESSION;
  private int epoch;

  private record Told(FollowedPartition.Position position, int maxBytes) {}

  FollowerSession(FetcherOptions options) {
    this.options = options;
  }

  static PartitionKey key(FollowedPartition partition) {
    return PartitionKey.byId(partition.topicId(), partition.name().partition());
  }

  /// Makes the next fetch name all partitions and ask for a new session.
  void reset() {
    epoch = 0;
    told.clear();
  }

  /// Returns a fetch of these partitions, without those that are not followed any more.
  FetchRequest request(
      List<FollowedPartition> partitions,
      ToIntFunction<FollowedPartition> maxBytes,
      int maxWaitMs) {
    if (epoch == 0) {
      told.clear();
    }
    Map<Uuid, List<FetchRequest.FetchPartition>> changed = new LinkedHashMap<>();
    Map<PartitionKey, Told> gone = new LinkedHashMap<>(told);
    for (FollowedPartition partition : partitions) {
      Optional<FollowedPartition.Position> position = partition.position();
      if (position.isEmpty()) {
        continue;
      }
      PartitionKey key = key(partition);
      gone.remove(key);
      Told now = new Told(position.get(), maxBytes.applyAsInt(partition));
      if (!now.equals(told.put(key, now))) {
        changed
            .computeIfAbsent(key.topicId(), _ -> new ArrayList<>())
            .add(entry(partition, now.position, now.maxBytes));
      }
    }
    told.keySet().removeAll(gone.keySet());
    List<FetchRequest.FetchTopic> topics = new ArrayList<>();
    changed.forEach(
        (topicId, entries) ->
            topics.add(
                FetchRequest.FetchTopic.builder().topicId(topicId).partitions(entries).build()));
    return FetchRequest.builder()
        .replicaState(
            FetchRequest.ReplicaState.builder()
                .replicaId(options.brokerId())
                .replicaEpoch(options.brokerEpoch().getAsLong())
                .build())
        .maxWaitMs(maxWaitMs)
        .minBytes(options.minBytes())
        .maxBytes(options.maxBytes())
        .sessionId(id)
        .sessionEpoch(epoch)
        .topics(topics)
        .forgottenTopicsData(forgotten(gone))
        .build();
  }

  private static FetchRequest.FetchPartition entry(
      FollowedPartition partition, FollowedPartition.Position position, int maxBytes) {
    return FetchRequest.FetchPartition.builder()
        .partition(partition.name().partition())
        .currentLeaderEpoch(position.currentLeaderEpoch())
        .fetchOffset(position.fetchOffset())
        .lastFetchedEpoch(position.lastFetchedEpoch())
        .logStartOffset(position.logStartOffset())
        .partitionMaxBytes(maxBytes)
        .highWatermark(partition.highWatermark())
        .build();
  }

  private static List<FetchRequest.ForgottenTopic> forgotten(Map<PartitionKey, Told> gone) {
    Map<Uuid, List<Integer>> byTopic = new LinkedHashMap<>();
    for (PartitionKey key : gone.keySet()) {
      byTopic.computeIfAbsent(key.topicId(), _ -> new ArrayList<>()).add(key.partition());
    }
    List<FetchRequest.ForgottenTopic> forgotten = new ArrayList<>();
    byTopic.forEach(
        (topicId, partitions) ->
            forgotten.add(
                FetchRequest.ForgottenTopic.builder()
                    .topicId(topicId)
                    .partitions(partitions)
                    .build()));
    return forgotten;
  }

  /// Handles a response and returns its error. After an error the next fetch begins a new session.
  ErrorCode take(FetchResponse response) {
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    if (error != ErrorCode.NONE) {
      id = FetchSession.NO_SESSION;
      reset();
      return error;
    }
    id = response.sessionId();
    if (id == FetchSession.NO_SESSION) {
      reset();
    } else {
      epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }
    return error;
  }
}
