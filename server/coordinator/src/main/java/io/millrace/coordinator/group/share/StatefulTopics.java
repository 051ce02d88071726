package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataValue.TopicInfo;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The topics for which a share group may have state at the share coordinator. A topic is listed
/// before its state is created and until it is deleted, so that no state is left behind.
///
/// @param listed the topics that the group has consumed, or for which an operator has set offsets
/// @param deleting the names of topics whose state is being deleted
public record StatefulTopics(PSortedMap<Uuid, Listed> listed, PSortedMap<Uuid, String> deleting) {
  static final StatefulTopics NONE = new StatefulTopics(TreePMap.empty(), TreePMap.empty());

  private static final int TOPIC_BYTES = 640;

  /// A listed topic.
  ///
  /// @param partitionCount the number of partitions when it was last listed
  /// @param firstCount the same when it was first listed. Later partitions are stored as Kafka's
  ///   "initializing" ones, which it also starts at offset 0
  public record Listed(String name, int partitionCount, int firstCount) {
    /// Returns a topic that was listed as this one first, and then as `later`.
    Listed then(Listed later) {
      return new Listed(later.name, Math.max(partitionCount, later.partitionCount), firstCount);
    }

    TopicPartitionsInfo toInfo(Uuid id, int from, int to) {
      return TopicPartitionsInfo.builder()
          .topicId(id)
          .topicName(name)
          .partitions(IntStream.range(from, to).boxed().toList())
          .build();
    }
  }

  static StatefulTopics of(ShareGroupStatePartitionMetadataValue value) {
    TreeMap<Uuid, Listed> listed = new TreeMap<>();
    for (var topics : List.of(value.initializedTopics(), value.initializingTopics())) {
      for (TopicPartitionsInfo topic : topics) {
        int count = topic.partitions().stream().mapToInt(index -> index + 1).max().orElse(0);
        listed.merge(topic.topicId(), new Listed(topic.topicName(), count, count), Listed::then);
      }
    }
    TreeMap<Uuid, String> deleting = new TreeMap<>();
    value.deletingTopics().forEach(topic -> deleting.put(topic.topicId(), topic.topicName()));
    return new StatefulTopics(TreePMap.from(listed), TreePMap.from(deleting));
  }

  ShareGroupStatePartitionMetadataValue toValue() {
    List<TopicPartitionsInfo> initialized = new ArrayList<>();
    List<TopicPartitionsInfo> added = new ArrayList<>();
    listed.forEach(
        (id, topic) -> {
          initialized.add(topic.toInfo(id, 0, topic.firstCount));
          if (topic.partitionCount > topic.firstCount) {
            added.add(topic.toInfo(id, topic.firstCount, topic.partitionCount));
          }
        });
    List<TopicInfo> deleted = new ArrayList<>();
    deleting.forEach(
        (id, name) -> deleted.add(TopicInfo.builder().topicId(id).topicName(name).build()));
    return ShareGroupStatePartitionMetadataValue.builder()
        .initializedTopics(initialized)
        .initializingTopics(added)
        .deletingTopics(deleted)
        .build();
  }

  /// Lists all partitions of a topic, unless its state is being deleted.
  StatefulTopics plus(Topic topic) {
    Listed now = new Listed(topic.name(), topic.partitionCount(), topic.partitionCount());
    return deleting.containsKey(topic.id())
        ? this
        : new StatefulTopics(
            listed.plus(topic.id(), listed.getOrDefault(topic.id(), now).then(now)), deleting);
  }

  /// Marks the state of a listed topic for deletion.
  StatefulTopics beginDeleting(Uuid id) {
    Listed topic = listed.get(id);
    return topic == null
        ? this
        : new StatefulTopics(listed.minus(id), deleting.plus(id, topic.name));
  }

  StatefulTopics endDeleting(Collection<Uuid> ids) {
    return new StatefulTopics(listed, deleting.minusAll(ids));
  }

  /// Drops the topics that are deleted for good. The share coordinator removes their state by
  /// itself.
  StatefulTopics existingIn(ClusterImage image) {
    Predicate<Uuid> isGone = id -> !image.topics().isKept(id);
    return new StatefulTopics(
        listed.minusAll(listed.keySet().stream().filter(isGone).toList()),
        deleting.minusAll(deleting.keySet().stream().filter(isGone).toList()));
  }

  boolean isEmpty() {
    return listed.isEmpty() && deleting.isEmpty();
  }

  long heapBytes() {
    return (long) TOPIC_BYTES * (listed.size() + deleting.size());
  }
}
