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
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// An open transaction.
public final class Transaction {
  private final TransactionalProducer producer;
  private final Map<TopicPartition, CommitPosition> offsets = new TreeMap<>();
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
    offsets.merge(
        new TopicPartition(record.topic(), record.partition()),
        new CommitPosition(
            FetchedHeaders.topicId(record, producer.clusterId()),
            record.offset() + 1,
            record.leaderEpoch()),
        Transaction::later);
  }

  /// A reader that follows a recreated topic passes records of both topics, the new one last.
  private static CommitPosition later(CommitPosition first, CommitPosition second) {
    boolean isRecreated =
        CommitPosition.haveTopicIds(List.of(first, second))
            && !first.topic().equals(second.topic());
    return isRecreated || second.offset() > first.offset() ? second : first;
  }

  /// Rejects further calls, which would end up in the next transaction.
  void end() {
    hasEnded = true;
  }

  /// Commits the offsets, unless they are for this group, whose member commits its own.
  void commitOffsetsUnlessOf(String ownGroup) {
    if (!ownGroup.equals(groupId)) {
      commitOffsets();
    }
  }

  void commitOffsets() {
    String group = groupId;
    if (group == null) {
      return;
    }
    // One request has either ids or names.
    Map<TopicPartition, CommitPosition> byId = new TreeMap<>();
    Map<TopicPartition, CommitPosition> byName = new TreeMap<>();
    offsets.forEach(
        (partition, done) -> (done.topic().isZero() ? byName : byId).put(partition, done));
    producer.commitRead(group, Member.NONE, byName);
    try {
      producer.commitRead(group, Member.NONE, byId);
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_ID) {
        throw e;
      }
      throw ClientException.Refused.because(
          "committing offsets of group '%s' for %s".formatted(group, byId.keySet()),
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "a topic was deleted after its records were read. If it was recreated, read the new one");
    }
  }
}
