package io.millrace.cli.record;

import io.millrace.client.Transaction;
import io.millrace.client.Transactions;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs a transaction that Ctrl-C and SIGTERM abort. One that is left open would block all
/// `read_committed` consumers until it times out.
final class StoppableTransaction {
  /// How long the end of the process waits for the coordinator.
  private static final Duration ABORT_LIMIT = Duration.ofSeconds(10);

  /// Ctrl-C also ends the program that writes to a pipe, and the end of the input may be seen
  /// before the signal is. Without this wait, a part of the input would be committed.
  private static final Duration SIGNAL_DELAY = Duration.ofMillis(300);

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  /// Completed when the work is done, or cancelled by a signal.
  private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();

  private final Consumer<String> notices;

  StoppableTransaction(Consumer<String> notices) {
    this.notices = notices;
  }

  /// Does not return after a signal, so that the process ends with the exit code of the signal.
  void run(Transactions transactions, Transactions.Work work) throws Exception {
    Thread hook = new Thread(this::stop, "abort the transaction");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      transactions.run(
          transaction -> {
            // On a thread of its own, since a read of standard input cannot be interrupted.
            Thread.ofPlatform().daemon().name("input").start(() -> perform(work, transaction));
            awaitOutcome();
          });
      if (stopped.getCount() == 0) {
        notices.accept("interrupted too late: the transaction was committed");
      }
    } catch (CancellationException e) {
      notices.accept(
          e.getSuppressed().length == 0
              ? "interrupted. The transaction was aborted, so nothing was stored"
              : "interrupted. The cluster did not confirm the abort, and aborts the transaction within a minute");
    } finally {
      ended.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        new CountDownLatch(1).await();
      }
    }
  }

  private void perform(Transactions.Work work, Transaction transaction) {
    try {
      work.run(transaction);
      outcome.complete(!stopped.await(SIGNAL_DELAY.toMillis(), TimeUnit.MILLISECONDS));
    } catch (Throwable e) {
      outcome.completeExceptionally(e);
    }
  }

  private void awaitOutcome() throws Exception {
    try {
      outcome.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  private void stop() {
    outcome.cancel(false);
    stopped.countDown();
    try {
      if (!ended.await(ABORT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        notices.accept(
            "interrupted. The cluster does not answer, and ends the transaction within a minute");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
