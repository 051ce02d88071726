package io.millrace.client.internal.group;

import io.millrace.client.internal.group.Assignor.Candidate;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ConsumerProtocolAssignment;
import io.millrace.protocol.message.ConsumerProtocolSubscription;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Encodes and decodes the subscriptions and assignments of a classic group. They are opaque to the
/// coordinator, and each starts with a version.
final class ClassicProtocol {
  private static final short VERSION = 3;
  private static final int VERSION_BYTES = 2;

  private ClassicProtocol() {}

  static ByteBuffer subscription(List<String> topics, Set<TopicPartition> owned, int generation) {
    ConsumerProtocolSubscription subscription =
        ConsumerProtocolSubscription.builder()
            .topics(topics)
            .userData(userData(owned, generation))
            .ownedPartitions(
                ByTopic.indexes(
                    owned,
                    (topic, partitions) ->
                        ConsumerProtocolSubscription.TopicPartition.builder()
                            .topic(topic)
                            .partitions(partitions)
                            .build()))
            .generationId(generation)
            .build();
    MessageWriter writer = new MessageWriter();
    writer.writeInt16(VERSION);
    subscription.write(writer, VERSION);
    return writer.toByteBuffer();
  }

  /// Returns the user data that Kafka's sticky assignor expects when another client is the group
  /// leader.
  private static ByteBuffer userData(Set<TopicPartition> owned, int generation) {
    MessageWriter writer = new MessageWriter();
    List<Map.Entry<String, List<Integer>>> topics = ByTopic.indexes(owned, Map::entry);
    writer.writeArrayLength(topics.size(), false);
    for (Map.Entry<String, List<Integer>> topic : topics) {
      writer.writeString(topic.getKey(), false);
      writer.writeArrayLength(topic.getValue().size(), false);
      writer.writeInt32List(topic.getValue());
    }
    writer.writeInt32(generation);
    return writer.toByteBuffer();
  }

  static Candidate candidate(String memberId, ByteBuffer subscription) {
    short version = version(subscription, ConsumerProtocolSubscription.HIGHEST_VERSION);
    ConsumerProtocolSubscription read =
        ConsumerProtocolSubscription.read(new MessageReader(body(subscription)), version);
    Set<TopicPartition> owned = new TreeSet<>();
    read.ownedPartitions()
        .forEach(
            topic ->
                topic.partitions().forEach(i -> owned.add(new TopicPartition(topic.topic(), i))));
    return new Candidate(memberId, new TreeSet<>(read.topics()), owned, read.generationId());
  }

  static ByteBuffer assignment(Set<TopicPartition> partitions) {
    ConsumerProtocolAssignment assignment =
        ConsumerProtocolAssignment.builder()
            .assignedPartitions(
                ByTopic.indexes(
                    partitions,
                    (topic, indexes) ->
                        ConsumerProtocolAssignment.TopicPartition.builder()
                            .topic(topic)
                            .partitions(indexes)
                            .build()))
            .build();
    MessageWriter writer = new MessageWriter();
    writer.writeInt16((short) 0);
    assignment.write(writer, (short) 0);
    return writer.toByteBuffer();
  }

  /// Returns an assignment's partitions; none if it is empty, as for a member that the leader
  /// omitted.
  static Set<TopicPartition> partitions(ByteBuffer assignment) {
    Set<TopicPartition> partitions = new TreeSet<>();
    if (assignment.remaining() < VERSION_BYTES) {
      return partitions;
    }
    short version = version(assignment, ConsumerProtocolAssignment.HIGHEST_VERSION);
    ConsumerProtocolAssignment.read(new MessageReader(body(assignment)), version)
        .assignedPartitions()
        .forEach(
            topic ->
                topic
                    .partitions()
                    .forEach(i -> partitions.add(new TopicPartition(topic.topic(), i))));
    return partitions;
  }

  /// Newer versions only append fields, so they can be read as the newest known version.
  private static short version(ByteBuffer data, short newest) {
    return (short) Math.min(newest, data.getShort(data.position()));
  }

  private static ByteBuffer body(ByteBuffer data) {
    return data.slice(data.position() + VERSION_BYTES, data.remaining() - VERSION_BYTES);
  }
}
