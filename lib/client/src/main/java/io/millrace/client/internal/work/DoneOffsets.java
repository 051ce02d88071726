package io.millrace.client.internal.work;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.record.FetchedHeaders;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The offsets of the records that are marked as done in one transaction. They are committed
/// together at its end, however many handler calls have marked them.
public final class DoneOffsets {
  private final TransactionalProducer producer;
  private final Map<String, Map<TopicPartition, CommitPosition>> byGroup = new TreeMap<>();
  private final Map<String, Uuid> topicIds = new TreeMap<>();

  /// Whether records of two topics with the same name were marked.
  private boolean hasDeletedTopic;

  public DoneOffsets(TransactionalProducer producer) {
    this.producer = producer;
  }

  public void add(String group, StoredRecord<?, ?> record) {
    Uuid topic = FetchedHeaders.topicId(record, producer.clusterId());
    if (!topic.isZero() && !topicIds.computeIfAbsent(record.topic(), name -> topic).equals(topic)) {
      hasDeletedTopic = true;
    }
    byGroup
        .computeIfAbsent(group, id -> new TreeMap<>())
        .merge(
            new TopicPartition(record.topic(), record.partition()),
            new CommitPosition(topic, record.offset() + 1, record.leaderEpoch()),
            (one, other) -> one.offset() >= other.offset() ? one : other);
  }

  /// Adds the offsets to the transaction.
  ///
  /// @param members returns the identity with which to commit for a group
  public void commit(Function<String, Member> members) {
    byGroup.forEach((group, offsets) -> commit(group, members.apply(group), offsets));
  }

  private void commit(String group, Member member, Map<TopicPartition, CommitPosition> offsets) {
    if (hasDeletedTopic) {
      throw deletedTopic(group);
    }
    // One request has either ids or names.
    Map<TopicPartition, CommitPosition> byId = new TreeMap<>();
    Map<TopicPartition, CommitPosition> byName = new TreeMap<>();
    offsets.forEach(
        (partition, done) -> (done.topic().isZero() ? byName : byId).put(partition, done));
    producer.commitRead(group, member, byName);
    try {
      producer.commitRead(group, member, byId);
    } catch (ClientException.Refused e) {
      throw e.code() == ErrorCode.UNKNOWN_TOPIC_ID ? deletedTopic(group) : e;
    }
  }

  private ClientException deletedTopic(String group) {
    return ClientException.Refused.because(
        "committing offsets of group '%s' for %s".formatted(group, topicIds.keySet()),
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        "a topic was deleted after its records were read. If it was recreated, read the new one");
  }
}
