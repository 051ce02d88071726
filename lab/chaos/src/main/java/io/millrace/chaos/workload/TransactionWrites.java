package io.millrace.chaos.workload;

import io.millrace.checker.Mop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// A transactional producer, and the writes of its open transaction.
final class TransactionWrites {
  private record Sent(int key, long value, int sequence, Future<RecordMetadata> answer) {}

  private final Session session;
  private final KafkaProducer<byte[], byte[]> producer;
  private final int process;
  private final int[] sequences;
  private final List<Sent> sent = new ArrayList<>();
  private long number;

  TransactionWrites(Session session, KafkaProducer<byte[], byte[]> producer, int process) {
    this.session = session;
    this.producer = producer;
    this.process = process;
    this.sequences = new int[session.keys().count()];
  }

  void begin() {
    sent.clear();
    producer.beginTransaction();
  }

  /// Sends a record. Returns its value.
  long send(int key) {
    long value = Payload.value(process, number++);
    TopicPartition partition = session.keys().partition(key);
    byte[] bytes = new Payload(session.run(), key, value).encode();
    sent.add(
        new Sent(
            key,
            value,
            sequences[key]++,
            producer.send(
                new ProducerRecord<>(partition.topic(), partition.partition(), null, bytes))));
    return value;
  }

  /// Aborts the transaction. Returns whether that has certainly happened.
  boolean abort() {
    try {
      producer.abortTransaction();
      return true;
    } catch (KafkaException | IllegalStateException e) {
      return false;
    }
  }

  /// The writes, with the offsets of those that were acknowledged.
  List<Mop> mops() {
    List<Mop> mops = new ArrayList<>();
    for (Sent one : sent) {
      mops.add(
          new Mop.Write(one.key(), one.value(), offset(one.answer()), process, one.sequence()));
    }
    return mops;
  }

  private static long offset(Future<RecordMetadata> answer) {
    try {
      return answer.isDone() ? answer.get().offset() : Mop.UNKNOWN;
    } catch (ExecutionException e) {
      return Mop.UNKNOWN;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Mop.UNKNOWN;
    }
  }
}
