package io.millrace.chaos.workload;

import io.millrace.checker.Action;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.record.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/// Records what consumers do as operations, and checks each record.
final class Reads {
  private Reads() {}

  /// Records that a consumer has subscribed to these topics as a group member.
  static void subscribed(Session session, int process, List<String> topics) {
    List<Integer> keys = new ArrayList<>();
    for (String topic : topics) {
      for (int i = 0; i < Keys.PARTITIONS; i++) {
        keys.add(session.keys().of(topic, i));
      }
    }
    session
        .recording()
        .add(process, System.nanoTime(), Event.Type.OK, new Action.Assign(keys, true, true));
  }

  /// Records that a consumer is assigned all partitions and has seeked in them.
  static void assignedAll(Session session, int process) {
    List<Integer> keys = session.keys().all().stream().map(session.keys()::of).toList();
    session
        .recording()
        .add(process, System.nanoTime(), Event.Type.OK, new Action.Assign(keys, false, true));
  }

  static void add(
      Session session,
      int process,
      long invokedNs,
      boolean committed,
      List<Integer> rebalanced,
      ConsumerRecords<byte[], byte[]> records) {
    List<StoredRecord<byte[], byte[]>> found = new ArrayList<>();
    records.forEach(
        record ->
            found.add(
                new StoredRecord<>(
                    record.topic(),
                    record.partition(),
                    record.offset(),
                    -1,
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    List.of())));
    add(session, process, invokedNs, committed, rebalanced, found);
  }

  static void add(
      Session session,
      int process,
      long invokedNs,
      boolean committed,
      List<Integer> rebalanced,
      List<StoredRecord<byte[], byte[]>> records) {
    if (records.isEmpty()) {
      return;
    }
    List<Mop> mops = new ArrayList<>();
    for (StoredRecord<byte[], byte[]> record : records) {
      check(session, record).ifPresent(mops::add);
    }
    session
        .recording()
        .add(process, invokedNs, Event.Type.OK, new Work(mops, false, committed, rebalanced));
  }

  /// Returns the step for reading a record; empty if the record is corrupt.
  static Optional<Mop.Read> check(Session session, StoredRecord<byte[], byte[]> record) {
    byte[] value = record.value();
    int key = session.keys().of(record.topic(), record.partition());
    try {
      Payload payload = Payload.decode(value == null ? new byte[0] : value);
      if (payload.key() != key || payload.run() != session.run()) {
        session.recording().anomaly("misrouted", record.place() + " holds " + payload);
      }
      return Optional.of(new Mop.Read(key, record.offset(), payload.value()));
    } catch (IllegalArgumentException e) {
      session.recording().anomaly("corrupt", record.place() + ": " + e.getMessage());
      return Optional.empty();
    }
  }
}
