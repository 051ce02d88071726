package io.millrace.coordinator.group.streams.topology;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.CopartitionGroup;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.Subtopology;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicConfig;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicInfo;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The topics that an application reads and writes, as its first member has sent them. Immutable.
/// It may be invalid ([TopologyChecks]): Kafka stores some topologies before it has validated them.
///
/// @param readers the ids of the subtopologies that read each source or repartition topic
/// @param heapBytes an estimate of the heap that it takes, together with its [ResolvedTopology]
public record Topology(
    StreamsGroupTopologyValue value,
    SortedMap<String, Subtopology> subtopologies,
    SortedMap<String, List<String>> readers,
    long heapBytes) {
  private static final int SUBTOPOLOGY_BYTES = 400;
  private static final int TOPIC_BYTES = 250;

  public static Topology of(StreamsGroupTopologyValue value) {
    TreeMap<String, Subtopology> subtopologies = new TreeMap<>();
    TreeMap<String, List<String>> readers = new TreeMap<>();
    long bytes = 0;
    for (Subtopology subtopology : value.subtopologies()) {
      subtopologies.put(subtopology.subtopologyId(), subtopology);
      for (String topic : inputsOf(subtopology)) {
        readers.computeIfAbsent(topic, _ -> new ArrayList<>(1)).add(subtopology.subtopologyId());
      }
      bytes += heapBytesOf(subtopology);
    }
    return new Topology(value, subtopologies, readers, bytes);
  }

  /// Converts the topology of a joining member.
  public static Topology of(StreamsGroupHeartbeatRequest.Topology sent) {
    return of(
        StreamsGroupTopologyValue.builder()
            .epoch(sent.epoch())
            .subtopologies(sent.subtopologies().stream().map(Topology::converted).toList())
            .build());
  }

  private static Subtopology converted(StreamsGroupHeartbeatRequest.Subtopology sent) {
    return Subtopology.builder()
        .subtopologyId(sent.subtopologyId())
        .sourceTopics(sent.sourceTopics())
        .sourceTopicRegex(sent.sourceTopicRegex())
        .stateChangelogTopics(
            sent.stateChangelogTopics().stream().map(Topology::converted).toList())
        .repartitionSinkTopics(sent.repartitionSinkTopics())
        .repartitionSourceTopics(
            sent.repartitionSourceTopics().stream().map(Topology::converted).toList())
        .copartitionGroups(sent.copartitionGroups().stream().map(Topology::converted).toList())
        .build();
  }

  private static CopartitionGroup converted(StreamsGroupHeartbeatRequest.CopartitionGroup sent) {
    return CopartitionGroup.builder()
        .sourceTopics(sent.sourceTopics())
        .sourceTopicRegex(sent.sourceTopicRegex())
        .repartitionSourceTopics(sent.repartitionSourceTopics())
        .build();
  }

  private static TopicInfo converted(StreamsGroupHeartbeatRequest.TopicInfo sent) {
    return TopicInfo.builder()
        .name(sent.name())
        .partitions(sent.partitions())
        .replicationFactor(sent.replicationFactor())
        .topicConfigs(
            sent.topicConfigs().stream()
                .map(each -> TopicConfig.builder().key(each.key()).value(each.value()).build())
                .toList())
        .build();
  }

  private static long heapBytesOf(Subtopology subtopology) {
    long bytes = SUBTOPOLOGY_BYTES + HeapSizes.of(subtopology.subtopologyId());
    for (String topic : topicsOf(subtopology)) {
      bytes += TOPIC_BYTES + HeapSizes.of(topic);
    }
    for (TopicInfo topic : internalTopicsOf(subtopology)) {
      for (TopicConfig config : topic.topicConfigs()) {
        bytes += HeapSizes.ENTRY + HeapSizes.of(config.key()) + HeapSizes.of(config.value());
      }
    }
    for (CopartitionGroup group : subtopology.copartitionGroups()) {
      bytes +=
          120
              + 20L
                  * (group.sourceTopics().size()
                      + group.sourceTopicRegex().size()
                      + group.repartitionSourceTopics().size());
    }
    return bytes;
  }

  public int epoch() {
    return value.epoch();
  }

  /// Whether both have the same epoch and the same subtopologies, in any order.
  public boolean isSameAs(Topology other) {
    return epoch() == other.epoch() && subtopologies.equals(other.subtopologies);
  }

  /// The names of all topics.
  public SortedSet<String> topics() {
    TreeSet<String> names = new TreeSet<>();
    value.subtopologies().forEach(subtopology -> names.addAll(topicsOf(subtopology)));
    return names;
  }

  /// The source topics and repartition topics that a subtopology reads.
  public static SortedSet<String> inputsOf(Subtopology subtopology) {
    TreeSet<String> names = new TreeSet<>(subtopology.sourceTopics());
    subtopology.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
    return names;
  }

  /// The repartition topics that a subtopology reads, and its changelog topics.
  static List<TopicInfo> internalTopicsOf(Subtopology subtopology) {
    List<TopicInfo> topics = new ArrayList<>(subtopology.repartitionSourceTopics());
    topics.addAll(subtopology.stateChangelogTopics());
    return topics;
  }

  /// Every mention of a topic in a subtopology.
  static List<String> topicsOf(Subtopology subtopology) {
    List<String> names = new ArrayList<>(subtopology.sourceTopics());
    names.addAll(subtopology.repartitionSinkTopics());
    internalTopicsOf(subtopology).forEach(topic -> names.add(topic.name()));
    return names;
  }
}
