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
import java.util.Collection;
import java.util.HashMap;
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
  private final Map<PartitionCopy, PartitionKey> keys = new HashMap<>();
  private short version;
  private int id;
  private int epoch;

  FetchRequest request(List<Asked> partitions, short newVersion, int maxWaitMs) {
    Map<PartitionKey, Asked> now = LinkedHashMap.newLinkedHashMap(partitions.size());
    List<Asked> changed = new ArrayList<>();
    boolean isFull = epoch == 0 || newVersion != version;
    version = newVersion;
    keys.clear();
    for (Asked each : partitions) {
      PartitionKey key = key(each);
      keys.put(each.copy, key);
      now.put(key, each);
      Asked before = told.remove(key);
      // A new leadership here needs the source's offsets, which a session sends only once.
      isFull |= before != null && before.copy != each.copy;
      if (!each.equals(before)) {
        changed.add(each);
      }
    }
    epoch = isFull ? 0 : epoch;
    FetchRequest request =
        isFull ? build(partitions, List.of(), maxWaitMs) : build(changed, told.keySet(), maxWaitMs);
    told = now;
    return request;
  }

  /// Whether the source keeps partitions in a session, so that [#update] is possible.
  boolean isOpen() {
    return epoch > 0 && !told.isEmpty();
  }

  short version() {
    return version;
  }

  /// Like [#request], but leaves all other partitions of the session as they are.
  FetchRequest update(List<Asked> partitions, Collection<PartitionCopy> leftOut, int maxWaitMs) {
    List<PartitionKey> forgotten = new ArrayList<>();
    for (PartitionCopy copy : leftOut) {
      PartitionKey key = keys.remove(copy);
      if (key != null) {
        told.remove(key);
        forgotten.add(key);
      }
    }
    List<Asked> changed = new ArrayList<>();
    for (Asked each : partitions) {
      PartitionKey key = key(each);
      keys.put(each.copy, key);
      if (!each.equals(told.put(key, each))) {
        changed.add(each);
      }
    }
    return build(changed, forgotten, maxWaitMs);
  }

  private FetchRequest build(List<Asked> named, Collection<PartitionKey> gone, int maxWaitMs) {
    return FetchRequest.builder()
        .maxWaitMs(maxWaitMs)
        .minBytes(1)
        .maxBytes(MAX_BYTES)
        .emptyBatches(version >= FIRST_VERSION_WITH_DIVERGENCE ? 1 : -1)
        .topics(topics(named))
        .forgottenTopicsData(forgotten(gone))
        .sessionId(id)
        .sessionEpoch(epoch)
        .build();
  }

  private PartitionKey key(Asked asked) {
    return key(asked.copy.name().topic(), asked.sourceId, asked.copy.name().partition());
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

  private static List<ForgottenTopic> forgotten(Collection<PartitionKey> gone) {
    return gone.stream()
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
