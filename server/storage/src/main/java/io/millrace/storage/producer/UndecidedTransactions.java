package io.millrace.storage.producer;

import io.millrace.storage.segment.EndedTransaction;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The transactions that hold back the last stable offset: open ones, and ended ones whose markers
/// are not committed yet, so that a crash could open them again.
///
/// Changed under the lock of the log. [#firstOffset] is read without it, and is published before
/// the log end offset passes the first record of a transaction. So a task that reads the high
/// watermark first, and then this, sees every undecided transaction below that high watermark.
public final class UndecidedTransactions {
  /// No transaction is undecided.
  public static final long NONE = Long.MAX_VALUE;

  private final ProducerStates producers;

  /// In the order of their markers. Created with the first, since most logs never see one.
  private @Nullable ArrayDeque<EndedTransaction> ended;

  private volatile long firstOffset;

  public UndecidedTransactions(ProducerStates producers) {
    this.producers = producers;
    publish();
  }

  /// The first offset of the earliest undecided transaction, [#NONE] if there is none.
  public long firstOffset() {
    return firstOffset;
  }

  /// Called after a batch that may have opened a transaction.
  public void noteAppended() {
    // A transaction that begins now begins above the others.
    if (firstOffset == NONE && producers.hasOpenTransactions()) {
      publish();
    }
  }

  public void noteEnded(EndedTransaction transaction, long highWatermark) {
    ArrayDeque<EndedTransaction> all = ended;
    if (all == null) {
      all = ended = new ArrayDeque<>();
    }
    // The published first offset stays, so there is no moment at which readers could miss the
    // transaction.
    all.add(transaction);
    noteCommitted(highWatermark);
  }

  /// Notes that everything below `highWatermark` is committed.
  public void noteCommitted(long highWatermark) {
    ArrayDeque<EndedTransaction> all = ended;
    if (all == null || all.isEmpty() || all.getFirst().markerOffset() >= highWatermark) {
      return;
    }
    while (!all.isEmpty() && all.getFirst().markerOffset() < highWatermark) {
      all.removeFirst();
    }
    publish();
  }

  /// Notes that the log was truncated at `endOffset`. The producer states are already rolled back
  /// to it.
  public void noteTruncated(long endOffset) {
    if (ended != null) {
      ended.removeIf(transaction -> transaction.markerOffset() >= endOffset);
    }
    publish();
  }

  /// The ended transactions whose markers are not committed.
  public List<EndedTransaction> ended() {
    return ended == null ? List.of() : List.copyOf(ended);
  }

  /// Takes over the ended transactions of a log with the same records.
  public void inherit(List<EndedTransaction> others) {
    ended = new ArrayDeque<>(others);
    publish();
  }

  private void publish() {
    long first = producers.firstOpenOffset();
    if (ended != null) {
      for (EndedTransaction transaction : ended) {
        first = Math.min(first, transaction.firstOffset());
      }
    }
    firstOffset = first;
  }
}
