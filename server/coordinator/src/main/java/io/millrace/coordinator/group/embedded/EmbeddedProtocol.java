package io.millrace.coordinator.group.embedded;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerProtocolAssignment;
import io.millrace.protocol.message.ConsumerProtocolSubscription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads and writes the subscriptions and assignments that consumers of the classic protocol
/// exchange in JoinGroup and SyncGroup: a version (int16) and a message of Kafka's schemas.
public final class EmbeddedProtocol {
  /// The protocol type of groups whose members are consumers.
  public static final String CONSUMERS = "consumer";

  private EmbeddedProtocol() {}

  /// Reads the subscription of a member; null if the bytes are not a subscription.
  public static @Nullable ConsumerProtocolSubscription subscription(ByteBuffer metadata) {
    MessageReader reader = new MessageReader(metadata.duplicate());
    try {
      short version = version(reader, ConsumerProtocolSubscription.HIGHEST_VERSION);
      return ConsumerProtocolSubscription.read(reader, version);
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  /// The topics of a subscription; null if the bytes are not a subscription.
  ///
  /// Reads version 0 of the schema only, to which later versions append.
  public static @Nullable SortedSet<String> topics(byte[] metadata) {
    MessageReader reader = new MessageReader(ByteBuffer.wrap(metadata));
    try {
      if (reader.readInt16() < 0) {
        return null;
      }
      return new TreeSet<>(ConsumerProtocolSubscription.read(reader, (short) 0).topics());
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  /// Reads an assignment; null if the bytes are not an assignment. Zero bytes mean an empty
  /// assignment.
  public static @Nullable ConsumerProtocolAssignment assignment(ByteBuffer bytes) {
    if (!bytes.hasRemaining()) {
      return ConsumerProtocolAssignment.builder().build();
    }
    MessageReader reader = new MessageReader(bytes.duplicate());
    try {
      short version = version(reader, ConsumerProtocolAssignment.HIGHEST_VERSION);
      return ConsumerProtocolAssignment.read(reader, version);
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  /// Later versions only append.
  private static short version(MessageReader reader, short highest) {
    short version = reader.readInt16();
    if (version < 0) {
      throw new MalformedMessageException("version " + version);
    }
    return version > highest ? highest : version;
  }

  /// Writes an assignment for a member that sent `metadata`, in the version that it used. Topics
  /// that were deleted are left out.
  public static byte[] write(Assignment assignment, ByteBuffer metadata, ClusterImage image) {
    short version = 0;
    if (metadata.remaining() >= Short.BYTES) {
      short used = metadata.getShort(metadata.position());
      version = used > ConsumerProtocolAssignment.HIGHEST_VERSION || used < 0 ? 0 : used;
    }
    List<ConsumerProtocolAssignment.TopicPartition> topics = new ArrayList<>();
    for (int i = 0; i < assignment.topicCount(); i++) {
      List<Integer> partitions = assignment.partitions(i);
      image
          .topic(assignment.topic(i))
          .ifPresent(
              topic ->
                  topics.add(
                      ConsumerProtocolAssignment.TopicPartition.builder()
                          .topic(topic.name())
                          .partitions(partitions)
                          .build()));
    }
    MessageWriter writer = new MessageWriter();
    writer.writeInt16(version);
    ConsumerProtocolAssignment.builder().assignedPartitions(topics).build().write(writer, version);
    return Bytes.copy(writer.toByteBuffer());
  }

  /// The partitions of an assignment, with topic ids in place of names. Topics that were deleted
  /// are left out.
  public static Assignment byId(ConsumerProtocolAssignment assignment, ClusterImage image) {
    TreeMap<Uuid, List<Integer>> topics = new TreeMap<>();
    for (ConsumerProtocolAssignment.TopicPartition topic : assignment.assignedPartitions()) {
      add(topics, topic.topic(), topic.partitions(), image);
    }
    return Assignment.of(topics);
  }

  /// The partitions that a member reports as its own.
  public static Assignment owned(ConsumerProtocolSubscription subscription, ClusterImage image) {
    TreeMap<Uuid, List<Integer>> topics = new TreeMap<>();
    for (ConsumerProtocolSubscription.TopicPartition topic : subscription.ownedPartitions()) {
      add(topics, topic.topic(), topic.partitions(), image);
    }
    return Assignment.of(topics);
  }

  private static void add(
      Map<Uuid, List<Integer>> topics, String name, List<Integer> partitions, ClusterImage image) {
    Topic topic = image.topics().byName().get(name);
    if (topic != null) {
      topics.computeIfAbsent(topic.id(), _ -> new ArrayList<>()).addAll(partitions);
    }
  }
}
