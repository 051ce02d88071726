package io.millrace.mirror.copy;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.message.FetchRequest.ForgottenTopic;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.FetchableTopicResponse;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.replication.PartitionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The mirror's side of a fetch session (KIP-227) on one connection. It names topics by id if the
/// source can, so that it never reads a topic that was recreated. Used by one task.
final class CopySession {
  static final int FIRST_VERSION_WITH_DIVERGENCE = 12;
  static final int FIRST_VERSION_WITH_IDS = 13;
  private static final int MAX_BYTES = 8 << 20;
  private static final int OVERLAP_BYTES = 1 << 20;

  /// A partition of a fetch.
  ///
  /// @param sourceEpoch the epoch of its leader at the source
  record Asked(
      PartitionCopy copy, Uuid sourceId, PartitionCopy.Position position, int sourceEpoch) {}

  private Map<PartitionKey, Asked> told = new LinkedHashMap<>();
  private short version;
  private int id;
  private int epoch;

  FetchRequest request(List<Asked> partitions, short newVersion, int maxWaitMs) {
    Map<PartitionKey, Asked> now = LinkedHashMap.newLinkedHashMap(partitions.size());
    List<Asked> changed = new ArrayList<>();
    boolean isFull = epoch == 0 || newVersion != version;
    version = newVersion;
    for (Asked each : partitions) {
      PartitionKey key = key(each.copy.name().topic(), each.sourceId, each.copy.name().partition());
      now.put(key, each);
      Asked before = told.remove(key);
      // A new leadership here needs the source's offsets, which a session sends only once.
      isFull |= before != null && before.copy != each.copy;
      if (!each.equals(before)) {
        changed.add(each);
      }
    }
    var request =
        FetchRequest.builder()
            .maxWaitMs(maxWaitMs)
            .minBytes(1)
            .maxBytes(MAX_BYTES)
            .emptyBatches(version >= FIRST_VERSION_WITH_DIVERGENCE ? 1 : -1);
    if (isFull) {
      epoch = 0;
      request.topics(topics(partitions));
    } else {
      request.topics(topics(changed)).forgottenTopicsData(forgotten());
    }
    told = now;
    return request.sessionId(id).sessionEpoch(epoch).build();
  }

  private PartitionKey key(String topic, Uuid topicId, int index) {
    return version >= FIRST_VERSION_WITH_IDS
        ? PartitionKey.byId(topicId, index)
        : PartitionKey.byName(topic, index);
  }

  /// Keeps the order, in which the source fills its response.
  private List<FetchTopic> topics(List<Asked> partitions) {
    Map<String, List<Asked>> byTopic = new LinkedHashMap<>();
    partitions.forEach(
        each ->
            byTopic.computeIfAbsent(each.copy.name().topic(), _ -> new ArrayList<>()).add(each));
    List<FetchTopic> topics = new ArrayList<>();
    byTopic.forEach(
        (name, all) ->
            topics.add(
                FetchTopic.builder()
                    .topic(name)
                    .topicId(all.getFirst().sourceId)
                    .partitions(all.stream().map(this::entry).toList())
                    .build()));
    return topics;
  }

  private FetchPartition entry(Asked asked) {
    return FetchPartition.builder()
        .partition(asked.copy.name().partition())
        .currentLeaderEpoch(asked.sourceEpoch)
        .fetchOffset(asked.position.offset() - (asked.position.overlaps() ? 1 : 0))
        .lastFetchedEpoch(
            version >= FIRST_VERSION_WITH_DIVERGENCE ? asked.position.lastEpoch() : -1)
        .partitionMaxBytes(asked.position.overlaps() ? OVERLAP_BYTES : MAX_BYTES / 2)
        .build();
  }

  private List<ForgottenTopic> forgotten() {
    return told.keySet().stream()
        .map(
            key ->
                ForgottenTopic.builder()
                    .topic(key.topic())
                    .topicId(key.topicId())
                    .partitions(List.of(key.partition()))
                    .build())
        .toList();
  }

  /// Returns false if the source has ended the session. The next request begins another.
  boolean accept(FetchResponse response) {
    boolean isGood = response.errorCode() == ErrorCode.NONE.code();
    id = isGood ? response.sessionId() : 0;
    epoch = id == 0 ? 0 : epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return isGood;
  }

  /// Makes the next request name all partitions. The source then drops the old session.
  void reset() {
    epoch = 0;
  }

  @Nullable Asked find(FetchableTopicResponse topic, PartitionData data) {
    return told.get(key(topic.topic(), topic.topicId(), data.partitionIndex()));
  }
}
