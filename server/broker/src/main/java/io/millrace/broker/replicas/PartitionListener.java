package io.millrace.broker.replicas;

import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import java.io.IOException;

/// Notified of the partitions that this broker leads, by the task that announces images.
public interface PartitionListener {
  /// The partition is open, but clients cannot find it yet.
  default void beforeLeading(LedPartition partition) throws IOException {}

  /// The partition is open, and clients can find it.
  default void onLeading(LedPartition partition) {}

  /// The partition is about to be closed.
  default void onResigning(TopicPartition partition) {}
}
