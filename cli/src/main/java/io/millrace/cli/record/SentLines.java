package io.millrace.cli.record;

import io.millrace.cli.text.Trouble;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Receipt;
import io.millrace.ops.record.InFlight;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The records that `produce` has sent, so that a failure can say where it was and what is stored.
final class SentLines {
  /// A position in the input.
  ///
  /// @param line 0 for a whole file
  record Place(String file, int line) {
    @Override
    public String toString() {
      return line == 0 ? file : "line " + line + " of " + file;
    }
  }

  private record Failure(long index, Place place, ClientException reason) {}

  private final Consumer<Receipt> onStored;
  private final InFlight inFlight = new InFlight();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong stored = new AtomicLong();

  /// The failure that comes first in the input.
  private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

  SentLines(Consumer<Receipt> onStored) {
    this.onStored = onStored;
  }

  /// Sends a record. Throws if an earlier record has failed.
  void send(Place place, Supplier<CompletableFuture<Receipt>> sending) {
    long index = sent.getAndIncrement();
    CompletableFuture<Receipt> receipt;
    try {
      receipt = sending.get();
    } catch (ClientException e) {
      receipt = CompletableFuture.failedFuture(e);
    }
    inFlight.add(
        receipt,
        where -> {
          stored.incrementAndGet();
          onStored.accept(where);
        },
        reason -> {
          // Records that fail because of an abort do not reveal its cause.
          if (reason instanceof ClientException refusal
              && !(reason instanceof ClientException.Aborted)) {
            Failure own = new Failure(index, place, refusal);
            failure.updateAndGet(first -> first == null || index < first.index ? own : first);
          }
        });
    inFlight.check();
  }

  long stored() {
    return stored.get();
  }

  /// Waits until all records are stored or have failed, and throws the first failure.
  void await() throws InterruptedException {
    inFlight.await();
  }

  /// Waits for the records in flight, and returns the command's final message.
  ///
  /// @param problem the reason for stopping, unless an earlier record has failed
  String report(String problem, boolean isTransaction) throws InterruptedException {
    inFlight.settle();
    Failure first = failure.get();
    String what = first == null ? problem : first.place + ": " + Trouble.describe(first.reason);
    long count = stored.get();
    if (isTransaction) {
      return what + ". The transaction was aborted, so nothing was stored";
    }
    // A record that timed out may still have been stored.
    String state =
        first != null && first.reason instanceof ClientException.TimedOut
            ? "acknowledged"
            : "stored";
    if (count == 0) {
      return what + ". Nothing was " + state;
    }
    if (first == null || count <= first.index) {
      return count == 1
          ? "%s. The 1 record before it was %s".formatted(what, state)
          : "%s. The %,d records before it were %s".formatted(what, count, state);
    }
    return "%s. Records %s: %,d before it, and %,d of the %,d that were sent after it"
        .formatted(what, state, first.index, count - first.index, sent.get() - first.index - 1);
  }
}
