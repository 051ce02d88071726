package io.millrace.coordinator.transaction;

import io.millrace.coordinator.Commands;
import io.millrace.coordinator.Machine;
import io.millrace.protocol.TopicPartition;
import java.util.List;

/// The follow-up work of a machine, outside its lock. Each call is a task of its own and may take
/// long.
public interface TransactionFollowUps {
  /// Writes the markers of a transaction whose end is committed, then tells the machine to complete
  /// it.
  void finish(Commands<TransactionMachine> machine, Ending ending) throws InterruptedException;

  /// Fetches a producer id and tells the machine to abort a transaction that has timed out.
  void abort(Commands<TransactionMachine> machine, TimedOut timedOut) throws InterruptedException;

  /// The end of a transaction, with the partitions that its marker goes to.
  ///
  /// @param startMs wall-clock time when the transaction began
  record Ending(
      String transactionalId,
      List<TopicPartition> partitions,
      Machine.EndMarker marker,
      short transactionVersion,
      long startMs) {}

  /// An ongoing transaction that has timed out, identified by the producer that began it.
  record TimedOut(String transactionalId, long producerId, short producerEpoch) {}
}
