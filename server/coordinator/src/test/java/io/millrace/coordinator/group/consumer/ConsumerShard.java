package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A machine of groups and the topics that they read.
public final class ConsumerShard {
  public static final String GROUP = "g";

  public final TestShard<GroupMachine> shard;
  public final TreeMap<String, String> brokerSettings = new TreeMap<>();
  public final TreeMap<String, String> groupSettings = new TreeMap<>();

  /// The largest computation that a command runs inline.
  public long maxCommandSteps = 100_000;

  private ClusterImage image = ClusterImage.EMPTY;
  private int topicCount;
  private int freshIds;

  public ConsumerShard() {
    GroupSettings settings =
        new GroupSettings() {
          @Override
          public Config broker() {
            return Config.of(BrokerConfigs.table(), brokerSettings);
          }

          @Override
          public Config group(String groupId) {
            return Config.of(OtherConfigs.group(), groupSettings);
          }

          @Override
          public long maxCommandSteps() {
            return maxCommandSteps;
          }
        };
    shard = new TestShard<>(context -> new GroupMachine(context, settings, () -> image));
  }

  public ClusterImage image() {
    return image;
  }

  public Uuid topicId(String name) {
    return image.topic(name).orElseThrow().id();
  }

  public void createTopic(String name, int partitions) {
    createTopics(List.of(name), partitions);
  }

  /// Creates topics in one change.
  public void createTopics(List<String> names, int partitions) {
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : names) {
      Uuid id = new Uuid(1, ++topicCount);
      records.add(TopicRecord.builder().name(name).topicId(id).build());
      for (int i = 0; i < partitions; i++) {
        records.add(partition(id, i));
      }
    }
    change(records);
  }

  public void growTopic(String name, int partitions) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = image.topic(name).orElseThrow().partitionCount(); i < partitions; i++) {
      records.add(partition(topicId(name), i));
    }
    change(records);
  }

  public void deleteTopic(String name) {
    change(List.of(RemoveTopicRecord.builder().topicId(topicId(name)).build()));
  }

  public static PartitionRecord partition(Uuid topic, int index) {
    return PartitionRecord.builder()
        .topicId(topic)
        .partitionId(index)
        .replicas(List.of(1))
        .isr(List.of(1))
        .directories(List.of(new Uuid(0, 9)))
        .leader(1)
        .build();
  }

  private void change(List<MetadataRecord> records) {
    ClusterImage before = image;
    for (MetadataRecord record : records) {
      image = image.apply(image.offset() + 1, 1, record);
    }
    shard.onMetadata(ImageDelta.between(before, image));
  }

  public Caller caller(int version) {
    return new Caller((short) version, "client", "/127.0.0.1", "fresh-" + ++freshIds);
  }

  public ConsumerGroupHeartbeatResponse heartbeat(ConsumerGroupHeartbeatRequest.Builder request) {
    return heartbeat(request, 1);
  }

  public ConsumerGroupHeartbeatResponse heartbeat(
      ConsumerGroupHeartbeatRequest.Builder request, int version) {
    ConsumerGroupHeartbeatRequest built = request.build();
    Caller caller = caller(version);
    return shard.ask(new GroupCommand.ConsumerHeartbeat(built, caller));
  }

  /// A heartbeat without changes.
  public static ConsumerGroupHeartbeatRequest.Builder beat(String memberId, int epoch) {
    return ConsumerGroupHeartbeatRequest.builder()
        .groupId(GROUP)
        .memberId(memberId)
        .memberEpoch(epoch)
        .instanceId(null)
        .rackId(null)
        .rebalanceTimeoutMs(-1)
        .subscribedTopicNames(null)
        .subscribedTopicRegex(null)
        .serverAssignor(null)
        .topicPartitions(null);
  }

  public static ConsumerGroupHeartbeatRequest.Builder join(String memberId, String... topics) {
    return beat(memberId, 0)
        .rebalanceTimeoutMs(10_000)
        .subscribedTopicNames(List.of(topics))
        .topicPartitions(List.of());
  }

  public static List<ConsumerGroupHeartbeatRequest.TopicPartitions> owned(
      SortedMap<Uuid, ? extends Set<Integer>> partitions) {
    List<ConsumerGroupHeartbeatRequest.TopicPartitions> list = new ArrayList<>();
    partitions.forEach(
        (topic, indexes) ->
            list.add(
                ConsumerGroupHeartbeatRequest.TopicPartitions.builder()
                    .topicId(topic)
                    .partitions(List.copyOf(indexes))
                    .build()));
    return list;
  }

  public static List<ConsumerGroupHeartbeatRequest.TopicPartitions> owned(Assignment assignment) {
    TreeMap<Uuid, Set<Integer>> partitions = new TreeMap<>();
    assignment.toMap().forEach((topic, each) -> partitions.put(topic, new TreeSet<>(each)));
    return owned(partitions);
  }

  public List<ConsumerGroupHeartbeatRequest.TopicPartitions> owned(
      String topic, Integer... partitions) {
    return owned(new TreeMap<>(Map.of(topicId(topic), new TreeSet<>(List.of(partitions)))));
  }

  /// The partitions of a topic in a response.
  public List<Integer> assigned(ConsumerGroupHeartbeatResponse response, String topic) {
    ConsumerGroupHeartbeatResponse.Assignment assignment = response.assignment();
    if (assignment == null) {
      throw new AssertionError("no assignment in " + response);
    }
    return assignment.topicPartitions().stream()
        .filter(each -> each.topicId().equals(topicId(topic)))
        .flatMap(each -> each.partitions().stream())
        .toList();
  }

  public ConsumerGroup group() {
    ConsumerGroup group = MachineParts.of(shard.machine()).consumers().find(GROUP);
    if (group == null) {
      throw new AssertionError("no consumer group");
    }
    return group;
  }

  /// Null if there is no such member.
  public @Nullable ConsumerMember member(String id) {
    ConsumerGroup group = MachineParts.of(shard.machine()).consumers().find(GROUP);
    return group == null ? null : group.member(id);
  }

  public Assignment targetOf(String memberId) {
    return group().targetOf(memberId);
  }

  /// The epoch of a member; 0 if there is no such member.
  public int epochOf(String memberId) {
    ConsumerMember member = member(memberId);
    return member == null ? 0 : member.epoch();
  }

  public static ErrorCode error(ConsumerGroupHeartbeatResponse response) {
    return ErrorCode.forCode(response.errorCode());
  }
}
