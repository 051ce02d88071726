package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.produce.TransactionalProducer;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// Transactions under a transactional id: records that count all together, or not at all. One runs
/// at a time. A program that uses the id of another one takes over from it, which then gets a
/// [ClientException.Fenced].
///
/// ```java
/// try (Transactions transactions = client.transactions("billing-1")) {
///   transactions.run(
///       transaction -> {
///         transaction.send(invoices, "42", "7.50 EUR");
///         transaction.send(ledger, "42", "-7.50 EUR");
///       });
/// }
/// ```
public final class Transactions implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The body of a transaction.
  @FunctionalInterface
  public interface Work {
    /// Any exception aborts the transaction, and goes on to the caller.
    void run(Transaction transaction) throws Exception;
  }

  private final TransactionalProducer producer;
  private final ReentrantLock lock = new ReentrantLock();

  Transactions(TransactionalProducer producer) {
    this.producer = producer;
  }

  /// Runs `work` in a transaction, and returns when it is committed; readers see its records a
  /// moment later. Work that was aborted for a reason in the cluster can be run again.
  ///
  /// @throws ClientException.Aborted if a record could not be stored
  public void run(Work work) throws Exception {
    CallbackScope.checkMayWait("a transaction");
    if (lock.isHeldByCurrentThread()) {
      throw new IllegalStateException("a transaction cannot have another one inside");
    }
    lock.lock();
    try {
      producer.begin();
      Transaction transaction = new Transaction(producer);
      try {
        work.run(transaction);
        transaction.end();
        transaction.commitOffsets();
      } catch (Throwable e) {
        transaction.end();
        abort(e);
        throw e;
      }
      producer.commit();
    } finally {
      lock.unlock();
    }
  }

  private void abort(Throwable reason) {
    try {
      producer.abort();
    } catch (ClientException e) {
      // The coordinator aborts it after a while.
      reason.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    CallbackScope.checkMayWait("closing transactions");
    producer.close();
  }
}
