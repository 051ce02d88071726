package io.millrace.broker.transactions;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Asks the coordinator of a producer's transaction before records of it are written (KIP-890). The
/// coordinator may be on another broker.
///
/// Errors are meant for the producer: `INVALID_PRODUCER_EPOCH` if it was fenced,
/// `INVALID_PRODUCER_ID_MAPPING`, `CONCURRENT_TRANSACTIONS` if its last transaction takes long to
/// end, `TRANSACTION_ABORTABLE` for partitions outside the transaction, and the errors for an
/// unreachable coordinator. Methods wait for the response.
public interface CoordinatorVerification {
  /// Adds partitions to the producer's transaction, for clients that leave that to the broker.
  ///
  /// Returns an error, or `NONE`, for each partition in the given order.
  List<ErrorCode> add(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException;

  /// Checks whether the producer has added the partitions. Returns errors as [#add] does.
  List<ErrorCode> verify(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException;
}
