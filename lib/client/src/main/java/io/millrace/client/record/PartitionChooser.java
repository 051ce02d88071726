package io.millrace.client.record;

/// A custom partitioner.
@FunctionalInterface
public interface PartitionChooser<K, V> {
  /// Returns a record's partition, from 0 to `partitions - 1`. It may run on a client thread and
  /// must return quickly. An exception fails the record.
  int partition(NewRecord<K, V> record, int partitions);
}
