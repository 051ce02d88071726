package io.millrace.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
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
  /// commits. A record identifies its topic only by name, so the offset of one that was read before
  /// its topic was recreated applies to the new topic.
  public void done(String group, StoredRecord<?, ?> record) {
    if (groupId != null && !groupId.equals(group)) {
      throw new IllegalArgumentException(
          "a transaction can commit offsets for only one group, which is " + groupId);
    }
    groupId = group;
    offsets.merge(
        new TopicPartition(record.topic(), record.partition()),
        new CommitPosition(Uuid.ZERO, record.offset() + 1, record.leaderEpoch()),
        (one, other) -> one.offset() >= other.offset() ? one : other);
  }

  /// Rejects further calls, which would end up in the next transaction.
  void end() {
    hasEnded = true;
  }

  void commitOffsets() {
    String group = groupId;
    if (group != null) {
      producer.commitRead(group, Member.NONE, offsets);
    }
  }
}
