package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.produce.Outgoing;
import io.millrace.client.internal.produce.Producer;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.PartitionChooser;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.SendCallback;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A topic with the formats of its keys and values. Records of one key go to one partition, the
/// same as with Kafka's Java client, and stay in their order.
public final class Topic<K, V> {
  private final Supplier<Producer> producer;
  private final Supplier<Consuming> consuming;
  private final Observation observation;
  private final Codec<K, V> codec;
  private final @Nullable PartitionChooser<K, V> chooser;

  Topic(
      Supplier<Producer> producer,
      Supplier<Consuming> consuming,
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

  /// The same topic with a partitioner of the program's own, for records that name no partition.
  public Topic<K, V> partitionedBy(PartitionChooser<K, V> partitioner) {
    return new Topic<>(producer, consuming, observation, codec, partitioner);
  }

  /// Sends a record, and waits until it is acknowledged.
  ///
  /// @throws IllegalStateException in a callback of the client, which must not wait
  public Receipt send(@Nullable K key, @Nullable V value) {
    return send(NewRecord.of(key, value));
  }

  public Receipt send(NewRecord<K, V> record) {
    CallbackScope.checkMayWait("send");
    return producer.get().sendAndWait(name(), encode(record));
  }

  /// Sends a record without waiting for anything: not for the topic to be known, and not for room,
  /// the lack of which is a [ClientException.BufferFull] in the future.
  ///
  /// What is chained to the future runs on a thread of the client, which has others to serve. Use
  /// the `Async` methods for anything that takes time.
  public CompletableFuture<Receipt> sendAsync(@Nullable K key, @Nullable V value) {
    return sendAsync(NewRecord.of(key, value));
  }

  public CompletableFuture<Receipt> sendAsync(NewRecord<K, V> record) {
    return producer.get().send(name(), encode(record));
  }

  /// Like [#sendAsync(NewRecord)], with a callback in place of the future.
  ///
  /// The callback has to return quickly. It runs on a thread of the client, or on the caller's if
  /// the record fails at once. An exception that it throws is logged.
  public void sendAsync(NewRecord<K, V> record, SendCallback callback) {
    producer.get().send(name(), encode(record), callback);
  }

  public void sendAsync(@Nullable K key, @Nullable V value, SendCallback callback) {
    sendAsync(NewRecord.of(key, value), callback);
  }

  /// Sends a record without waiting for its receipt. Only if too many records wait already, it
  /// waits for room: a loop that sends goes as fast as the cluster.
  public CompletableFuture<Receipt> post(@Nullable K key, @Nullable V value) {
    return post(NewRecord.of(key, value));
  }

  public CompletableFuture<Receipt> post(NewRecord<K, V> record) {
    return producer.get().sendWhenRoom(name(), encode(record));
  }

  /// Reads the topic without a group.
  public Reading<K, V> read() {
    Consuming client = consuming.get();
    return new Reading<>(client.cluster(), client.settings(), codec);
  }

  /// Reads the topic as a member of a group.
  public Consumption<K, V> consume(String groupId) {
    return new Consumption<>(consuming.get(), Sources.named(groupId, List.of(codec)), groupId);
  }

  Codec<K, V> codec() {
    return codec;
  }

  Outgoing encode(NewRecord<K, V> record) {
    return codec.encode(record, chooser, observation);
  }
}
