package io.millrace.broker.transactions;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.transaction.Outcome;
import io.millrace.coordinator.transaction.TransactionCommand;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Asks the transaction coordinator on this broker.
public final class LocalCoordinatorVerification implements CoordinatorVerification {
  /// The producer is waiting, and retries on its own.
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final Coordinator<TransactionMachine> transactions;

  public LocalCoordinatorVerification(Coordinator<TransactionMachine> transactions) {
    this.transactions = transactions;
  }

  @Override
  public List<ErrorCode> add(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException {
    ErrorCode error;
    try {
      Outcome outcome =
          transactions
              .submit(
                  transactionalId,
                  new TransactionCommand.AddPartitions(
                      transactionalId, producerId, producerEpoch, partitions, true))
              .await(COMMIT_LIMIT);
      error = outcome instanceof Outcome.Refused(ErrorCode why) ? why : ErrorCode.NONE;
    } catch (CoordinatorException e) {
      error = e.error();
    }
    return Collections.nCopies(partitions.size(), forProducer(error));
  }

  @Override
  public List<ErrorCode> verify(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException {
    try {
      return transactions
          .submit(
              transactionalId,
              new TransactionCommand.Verify(transactionalId, producerId, producerEpoch, partitions))
          .await(COMMIT_LIMIT)
          .stream()
          .map(LocalCoordinatorVerification::forProducer)
          .toList();
    } catch (CoordinatorException e) {
      return Collections.nCopies(partitions.size(), e.error());
    }
  }

  /// The error for a fenced producer. In a Produce response, clients know only this one.
  static ErrorCode forProducer(ErrorCode error) {
    return error == ErrorCode.PRODUCER_FENCED ? ErrorCode.INVALID_PRODUCER_EPOCH : error;
  }
}
