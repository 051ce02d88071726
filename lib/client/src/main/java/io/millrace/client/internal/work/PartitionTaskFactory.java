package io.millrace.client.internal.work;

import io.millrace.protocol.TopicPartition;
import java.util.Collection;

/// Creates the task for each assigned partition.
interface PartitionTaskFactory {
  PartitionTask create(AssignedPartition held, long start);

  /// Ends transactions that previous owners may have left open. Called before the committed offsets
  /// are fetched.
  default void takeOver(Collection<TopicPartition> partitions) {}
}
