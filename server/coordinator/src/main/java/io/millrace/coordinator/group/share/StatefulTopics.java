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

  /// A topic, with the number of partitions that it had when it was listed.
  public record Listed(String name, int partitionCount) {}

  static StatefulTopics of(ShareGroupStatePartitionMetadataValue value) {
    TreeMap<Uuid, Listed> listed = new TreeMap<>();
    for (var topics : List.of(value.initializedTopics(), value.initializingTopics())) {
      for (TopicPartitionsInfo topic : topics) {
        int count = topic.partitions().stream().mapToInt(index -> index + 1).max().orElse(0);
        listed.merge(
            topic.topicId(),
            new Listed(topic.topicName(), count),
            (one, other) -> one.partitionCount >= other.partitionCount ? one : other);
      }
    }
    TreeMap<Uuid, String> deleting = new TreeMap<>();
    value.deletingTopics().forEach(topic -> deleting.put(topic.topicId(), topic.topicName()));
    return new StatefulTopics(TreePMap.from(listed), TreePMap.from(deleting));
  }

  ShareGroupStatePartitionMetadataValue toValue() {
    List<TopicPartitionsInfo> initialized = new ArrayList<>();
    listed.forEach(
        (id, topic) ->
            initialized.add(
                TopicPartitionsInfo.builder()
                    .topicId(id)
                    .topicName(topic.name)
                    .partitions(IntStream.range(0, topic.partitionCount).boxed().toList())
                    .build()));
    List<TopicInfo> deleted = new ArrayList<>();
    deleting.forEach(
        (id, name) -> deleted.add(TopicInfo.builder().topicId(id).topicName(name).build()));
    return ShareGroupStatePartitionMetadataValue.builder()
        .initializedTopics(initialized)
        .deletingTopics(deleted)
        .build();
  }

  /// Lists all partitions of a topic, unless its state is being deleted.
  StatefulTopics plus(Topic topic) {
    return deleting.containsKey(topic.id())
        ? this
        : new StatefulTopics(
            listed.plus(topic.id(), new Listed(topic.name(), topic.partitionCount())), deleting);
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

  /// Drops deleted topics. The share coordinator removes their state by itself.
  StatefulTopics existingIn(ClusterImage image) {
    Predicate<Uuid> isGone = id -> image.topic(id).isEmpty();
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
