package io.millrace.storage.producer;

import io.millrace.storage.segment.AbortedTransaction;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the transactions of a log while its batches are read in order: which batches belong to
/// aborted transactions, and which markers have no data left before them.
public final class PassingTransactions {
  private final PriorityQueue<AbortedTransaction> upcoming =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

  /// The aborted transactions that have begun, by producer.
  private final Map<Long, AbortedTransaction> aborted = new HashMap<>();

  /// The producers that have had a batch since their last marker.
  private final Set<Long> withData = new HashSet<>();

  /// @param aborted all aborted transactions with records in the part of the log that is read
  public PassingTransactions(List<AbortedTransaction> aborted) {
    upcoming.addAll(aborted);
  }

  /// Notes a transactional batch of a producer. Returns whether its transaction was aborted.
  public boolean noteBatchAndCheckAborted(long producerId, long lastOffset) {
    while (!upcoming.isEmpty() && upcoming.element().firstOffset() <= lastOffset) {
      AbortedTransaction next = upcoming.remove();
      aborted.put(next.producerId(), next);
    }
    withData.add(producerId);
    AbortedTransaction current = aborted.get(producerId);
    return current != null && lastOffset < current.lastOffset();
  }

  /// Notes the marker that ends a transaction. Returns whether a batch of the transaction is left.
  public boolean end(long producerId) {
    return withData.remove(producerId);
  }

  /// Returns the aborted transaction that the marker at this offset ended; null if the marker is a
  /// commit.
  public @Nullable AbortedTransaction abortedBy(long producerId, long markerOffset) {
    AbortedTransaction last = aborted.get(producerId);
    return last != null && last.lastOffset() == markerOffset ? last : null;
  }
}
