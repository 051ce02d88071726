package io.millrace.broker;

import io.millrace.checker.Action;
import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.History;
import io.millrace.checker.Mop;
import io.millrace.checker.Operation;
import io.millrace.checker.Report;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.Simulation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Records what the clients of a simulated cluster do and see, for the checker, and defines their
/// keys and values.
final class ClusterHistory {
  private static final int PAYLOAD = 20;

  private final Simulation simulation;
  private final History history = new History();
  private final List<TopicPartition> keys = new ArrayList<>();
  private long nextValue = 1;
  private int nextProcess = 1;
  private int successes;

  ClusterHistory(Simulation simulation, List<String> topics, int partitions) {
    this.simulation = simulation;
    for (String topic : topics) {
      for (int index = 0; index < partitions; index++) {
        keys.add(new TopicPartition(topic, index));
      }
    }
  }

  History history() {
    return history;
  }

  int keyCount() {
    return keys.size();
  }

  TopicPartition partition(int key) {
    return keys.get(key);
  }

  List<TopicPartition> partitions() {
    return List.copyOf(keys);
  }

  int key(String topic, int partition) {
    return keys.indexOf(new TopicPartition(topic, partition));
  }

  /// The history step for reading a record. Fails if no producer of the run wrote it to this
  /// partition.
  Mop.Read read(StoredRecord<byte[], byte[]> record) {
    byte[] value = record.value();
    if (value == null) {
      throw new AssertionError("a record without a value is none of ours");
    }
    int key = key(record.topic(), record.partition());
    return new Mop.Read(key, record.offset(), value(key, ByteBuffer.wrap(value)));
  }

  /// Runs the checker on the history, after the final reads. Returns the number of operations.
  int check() {
    Report report = Checker.checkWithFinalReads(history);
    if (!report.isClean()) {
      throw new AssertionError(report.toString());
    }
    return report.operations();
  }

  int newProcess() {
    return nextProcess++;
  }

  long newValue() {
    return nextValue++;
  }

  /// How many operations succeeded.
  int successes() {
    return successes;
  }

  void invoke(int process, Action action) {
    history.invoke(simulation.nanos(), process, action);
  }

  void complete(int process, Event.Type type, Action action) {
    successes += type == Event.Type.OK ? 1 : 0;
    history.complete(simulation.nanos(), process, type, action);
  }

  void note(String text) {
    history.note(simulation.nanos(), text);
  }

  /// A record's value: which key it belongs to, its number, and a checksum of both.
  static byte[] payload(int key, long value) {
    ByteBuffer bytes = ByteBuffer.allocate(PAYLOAD);
    bytes.putInt(key).putLong(value).putLong(checksum(key, value));
    return bytes.array();
  }

  /// The number in a record that was read from `key`.
  static long value(int key, ByteBuffer payload) {
    ByteBuffer bytes = payload.duplicate();
    if (bytes.remaining() != PAYLOAD) {
      throw new AssertionError("a record of " + bytes.remaining() + " bytes is none of ours");
    }
    int writtenTo = bytes.getInt();
    long value = bytes.getLong();
    if (bytes.getLong() != checksum(writtenTo, value)) {
      throw new AssertionError("a record of key " + key + " is corrupt");
    }
    if (writtenTo != key) {
      throw new AssertionError(
          "value %d was written to key %d and is read from key %d"
              .formatted(value, writtenTo, key));
    }
    return value;
  }

  private static long checksum(int key, long value) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(12).putInt(key).putLong(value).flip());
    return crc.getValue();
  }

  /// The records that an operation sends.
  static List<Mop.Write> writes(Operation operation) {
    return operation.action() instanceof Action.Work work
        ? work.mops().stream()
            .filter(Mop.Write.class::isInstance)
            .map(Mop.Write.class::cast)
            .toList()
        : List.of();
  }
}
