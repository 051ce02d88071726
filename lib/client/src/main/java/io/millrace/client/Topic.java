package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.produce.Producer;
import io.millrace.client.internal.produce.SerializedRecord;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.PartitionChooser;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.SendCallback;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A topic with its key and value formats. Records with the same key go to the same partition, the
/// one that Kafka's Java client would choose, and stay in order.
public final class Topic<K, V> {
  private final Supplier<Producer> producer;
  private final Supplier<SubscriptionContext> consuming;
  private final Observation observation;
  private final Codec<K, V> codec;
  private final @Nullable PartitionChooser<K, V> chooser;

  Topic(
      Supplier<Producer> producer,
      Supplier<SubscriptionContext> consuming,
      Observation observation,
      Codec<K, V> codec,
      @Nullable PartitionChooser<K, V> chooser) {
    this.producer = producer;
    this.consuming = consuming;
    this.observation = observation;
    this.codec = codec;
    this.chooser = chooser;
  }

  public String name() {
    return codec.topic();
  }

  /// Returns this topic with a custom partitioner, which applies to records without an explicit
  /// partition.
  public Topic<K, V> partitionedBy(PartitionChooser<K, V> partitioner) {
    return new Topic<>(producer, consuming, observation, codec, partitioner);
  }

  /// Sends a record and waits for its acknowledgement.
  ///
  /// @throws IllegalStateException if called from a client callback, which must not block
  public Receipt send(@Nullable K key, @Nullable V value) {
    return send(NewRecord.of(key, value));
  }

  public Receipt send(NewRecord<K, V> record) {
    CallbackScope.checkMayWait("send");
    return producer.get().sendAndWait(name(), encode(record));
  }

  /// Sends a record without ever blocking, whether for metadata or for buffer space. If the buffer
  /// is full, the future fails with [ClientException.BufferFull].
  ///
  /// Actions chained to the future run on a shared client thread. Use the `Async` methods for
  /// anything slow.
  public CompletableFuture<Receipt> sendAsync(@Nullable K key, @Nullable V value) {
    return sendAsync(NewRecord.of(key, value));
  }

  public CompletableFuture<Receipt> sendAsync(NewRecord<K, V> record) {
    return producer.get().send(name(), encode(record));
  }

  /// Like [#sendAsync(NewRecord)], with a callback instead of a future.
  ///
  /// The callback must return quickly. It runs on a client thread, or on the calling thread if the
  /// record fails immediately. An exception from the callback is logged. Without a callback, a
  /// failure is logged.
  public void sendAsync(NewRecord<K, V> record, @Nullable SendCallback callback) {
    producer.get().send(name(), encode(record), callback);
  }

  public void sendAsync(@Nullable K key, @Nullable V value, @Nullable SendCallback callback) {
    sendAsync(NewRecord.of(key, value), callback);
  }

  /// Sends a record without waiting for its acknowledgement. Blocks only while the buffer is full,
  /// which slows a sending loop to the speed of the cluster.
  public CompletableFuture<Receipt> post(@Nullable K key, @Nullable V value) {
    return post(NewRecord.of(key, value));
  }

  public CompletableFuture<Receipt> post(NewRecord<K, V> record) {
    return producer.get().sendBlocking(name(), encode(record));
  }

  /// Reads the topic without a consumer group.
  public Reading<K, V> read() {
    SubscriptionContext client = consuming.get();
    return new Reading<>(client.cluster(), client.settings(), codec);
  }

  /// Consumes the topic as a member of a consumer group.
  public Consumption<K, V> consume(String groupId) {
    return new Consumption<>(consuming.get(), Sources.named(groupId, List.of(codec)), groupId);
  }

  /// Consumes the topic as a queue, as a member of a share group.
  public QueueConsumption<K, V> queue(String groupId) {
    return new QueueConsumption<>(consuming.get(), Sources.named(groupId, List.of(codec)), groupId);
  }

  Codec<K, V> codec() {
    return codec;
  }

  SerializedRecord encode(NewRecord<K, V> record) {
    return codec.encode(record, chooser, observation);
  }
}
