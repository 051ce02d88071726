package io.millrace.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.record.FetchedHeaders;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// An open transaction.
public final class Transaction {
  private final TransactionalProducer producer;
  private final Map<TopicPartition, CommitPosition> offsets = new TreeMap<>();
  private final Map<String, Uuid> topicIds = new TreeMap<>();

  /// Whether records of two topics with the same name were passed to [#done].
  private boolean hasDeletedTopic;

  private @Nullable String groupId;
  private volatile boolean hasEnded;

  Transaction(TransactionalProducer producer) {
    this.producer = producer;
  }

  /// Sends a record in this transaction. You need not wait for the receipt: if the record fails, so
  /// does the transaction.
  @CanIgnoreReturnValue
  public <K, V> CompletableFuture<Receipt> send(
      Topic<K, V> topic, @Nullable K key, @Nullable V value) {
    return send(topic, NewRecord.of(key, value));
  }

  @CanIgnoreReturnValue
  public <K, V> CompletableFuture<Receipt> send(Topic<K, V> topic, NewRecord<K, V> record) {
    return producer.send(topic.name(), topic.encode(record), () -> !hasEnded);
  }

  /// Marks a consumed record as processed: its offset is committed for `group` if the transaction
  /// commits. If the record's topic has been deleted, the transaction fails, even if another topic
  /// now has its name.
  public void done(String group, StoredRecord<?, ?> record) {
    if (hasEnded) {
      throw new IllegalStateException("the transaction has ended; no offset can be added to it");
    }
    if (groupId != null && !groupId.equals(group)) {
      throw new IllegalArgumentException(
          "a transaction can commit offsets for only one group, which is " + groupId);
    }
    groupId = group;
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    Uuid topic = FetchedHeaders.topicId(record, producer.clusterId());
    if (!topic.isZero() && !topicIds.computeIfAbsent(record.topic(), name -> topic).equals(topic)) {
      hasDeletedTopic = true;
    }
    offsets.merge(
        partition,
        new CommitPosition(topic, record.offset() + 1, record.leaderEpoch()),
        (one, other) -> one.offset() >= other.offset() ? one : other);
  }

  /// Rejects further calls, which would end up in the next transaction.
  void end() {
    hasEnded = true;
  }

  boolean hasOffsets() {
    return !offsets.isEmpty();
  }

  /// Commits the offsets for a member of `ownGroup`, which commits that of `handled` itself.
  void commitOffsets(String ownGroup, Member member, StoredRecord<?, ?> handled) {
    boolean isOwn = ownGroup.equals(groupId);
    if (isOwn) {
      offsets.remove(new TopicPartition(handled.topic(), handled.partition()));
    }
    commitOffsets(isOwn ? member : Member.NONE);
  }

  void commitOffsets(Member member) {
    String group = groupId;
    if (group == null) {
      return;
    } else if (hasDeletedTopic) {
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
