package io.millrace.replication;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the partitions of a follower's next fetch.
final class FollowerRequest {
  private final Map<Uuid, List<FetchRequest.FetchPartition>> named = new LinkedHashMap<>();
  private final Set<PartitionKey> forgotten = new LinkedHashSet<>();

  /// @param windowBytes -1 to make the leader read from the position
  void add(FollowerSlot slot, FollowedPartition.Position position, int maxBytes, long windowBytes) {
    forgotten.remove(slot.key);
    named
        .computeIfAbsent(slot.key.topicId(), _ -> new ArrayList<>())
        .add(
            FetchRequest.FetchPartition.builder()
                .partition(slot.key.partition())
                .currentLeaderEpoch(position.currentLeaderEpoch())
                .fetchOffset(position.fetchOffset())
                .lastFetchedEpoch(position.lastFetchedEpoch())
                .logStartOffset(position.logStartOffset())
                .partitionMaxBytes(maxBytes)
                .highWatermark(slot.partition.highWatermark())
                .windowBytes(windowBytes)
                .build());
  }

  void forget(PartitionKey key) {
    forgotten.add(key);
  }

  boolean isEmpty() {
    return named.isEmpty() && forgotten.isEmpty();
  }

  void clear() {
    named.clear();
    forgotten.clear();
  }

  /// Moves the partitions into a request.
  FetchRequest.Builder drain() {
    List<FetchRequest.FetchTopic> topics = new ArrayList<>(named.size());
    named.forEach(
        (topicId, entries) ->
            topics.add(
                FetchRequest.FetchTopic.builder().topicId(topicId).partitions(entries).build()));
    FetchRequest.Builder request = FetchRequest.builder().topics(topics);
    if (!forgotten.isEmpty()) {
      request.forgottenTopicsData(forgottenTopics());
    }
    clear();
    return request;
  }

  private List<FetchRequest.ForgottenTopic> forgottenTopics() {
    Map<Uuid, List<Integer>> byTopic = new LinkedHashMap<>();
    for (PartitionKey key : forgotten) {
      byTopic.computeIfAbsent(key.topicId(), _ -> new ArrayList<>()).add(key.partition());
    }
    List<FetchRequest.ForgottenTopic> topics = new ArrayList<>();
    byTopic.forEach(
        (topicId, partitions) ->
            topics.add(
                FetchRequest.ForgottenTopic.builder()
                    .topicId(topicId)
                    .partitions(partitions)
                    .build()));
    return topics;
  }
}
