package io.millrace.workloads;

import io.millrace.checker.Action;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.util.List;

/// Defines the keys and values of a run, and records what its clients do and see for the checker. A
/// key is the number of a partition.
public interface Recorder {
  /// The partitions, in the order of their keys.
  List<TopicPartition> partitions();

  TopicPartition partition(int key);

  int keyCount();

  int newProcess();

  /// Returns a value that is larger than all earlier ones.
  long newValue();

  /// The bytes of the record that has this value.
  byte[] encode(int key, long value);

  /// The step of the history for reading a record. Fails if no producer of the run wrote the record
  /// to its partition.
  Mop.Read read(StoredRecord<byte[], byte[]> record);

  void invoke(int process, Action action);

  void complete(int process, Event.Type type, Action action);
}
