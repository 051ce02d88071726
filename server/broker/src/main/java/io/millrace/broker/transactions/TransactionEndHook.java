package io.millrace.broker.transactions;

import io.millrace.coordinator.transaction.TransactionFollowUps;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Work that belongs to the end of a transaction, after its markers. The coordinator repeats both
/// for the partitions that have an error.
public interface TransactionEndHook {
  /// Returns an error for each partition.
  ///
  /// @param before the metadata from before the markers were written
  /// @param errors those of the markers
  /// @param markers writes further ones
  List<ErrorCode> afterMarkers(
      List<TopicPartition> partitions,
      TransactionFollowUps.Ending ending,
      ClusterImage before,
      List<ErrorCode> errors,
      TransactionMarkers markers)
      throws InterruptedException;
}
