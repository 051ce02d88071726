package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.work.DoneOffsets;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// A transactional producer: the records of a transaction are committed atomically. It runs one
/// transaction at a time. A new producer with the same transactional id fences the old one, which
/// then gets a [ClientException.Fenced].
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
    /// Runs the body. Any exception aborts the transaction and propagates to the caller.
    void run(Transaction transaction) throws Exception;
  }

  private final TransactionalProducer producer;
  private final ReentrantLock lock = new ReentrantLock();

  Transactions(TransactionalProducer producer) {
    this.producer = producer;
  }

  /// Runs `work` in a transaction and returns once it is committed. Readers see the records shortly
  /// afterwards. A transaction that was aborted because of a cluster problem can be retried.
  ///
  /// @throws ClientException.Aborted if a record could not be stored
  public void run(Work work) throws Exception {
    CallbackScope.checkMayWait("a transaction");
    if (lock.isHeldByCurrentThread()) {
      throw new IllegalStateException("transactions cannot be nested");
    }
    lock.lock();
    try {
      producer.begin();
      DoneOffsets done = new DoneOffsets(producer);
      Transaction transaction = new Transaction(producer, done::add);
      try {
        work.run(transaction);
        transaction.end();
        done.commit(group -> Member.NONE);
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
      // The coordinator aborts the transaction when it times out.
      reason.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    CallbackScope.checkMayWait("closing transactions");
    producer.close();
  }
}
