package io.millrace.client.record;

/// A program's own partitioner.
@FunctionalInterface
public interface PartitionChooser<K, V> {
  /// Returns the partition of a record, from 0 to `partitions - 1`. It may be called on a thread of
  /// the client, and has to return quickly. An exception fails the record.
  int partition(NewRecord<K, V> record, int partitions);
}
