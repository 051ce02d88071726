package io.millrace.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// An open transaction.
public final class Transaction {
  private final TransactionalProducer producer;
  private final BiConsumer<String, StoredRecord<?, ?>> marker;
  private @Nullable String groupId;
  private volatile boolean hasEnded;

  /// @param marker receives the arguments of [#done]
  Transaction(TransactionalProducer producer, BiConsumer<String, StoredRecord<?, ?>> marker) {
    this.marker = marker;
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
  /// now has its name. In an exactly-once handler, the subscription's own records need no mark for
  /// its group: each was committed by its own transaction.
  public void done(String group, StoredRecord<?, ?> record) {
    if (hasEnded) {
      throw new IllegalStateException("the transaction has ended; no offset can be added to it");
    }
    if (groupId != null && !groupId.equals(group)) {
      throw new IllegalArgumentException(
          "a transaction can commit offsets for only one group, which is " + groupId);
    }
    groupId = group;
    marker.accept(group, record);
  }

  /// Rejects further calls, which would end up in the next transaction.
  void end() {
    hasEnded = true;
  }
}
