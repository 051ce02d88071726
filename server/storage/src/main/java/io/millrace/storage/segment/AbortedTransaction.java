package io.millrace.storage.segment;

import java.util.List;

/// An aborted transaction. Readers of committed data skip the records of the producer from
/// `firstOffset` to the marker at `lastOffset`.
///
/// `lastStableOffset` is the last stable offset after the abort: below it no transaction was open
/// any more.
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {
  /// Whether a producer's record belongs to one of these transactions.
  public static boolean anyContains(List<AbortedTransaction> all, long producerId, long offset) {
    return all.stream()
        .anyMatch(
            each ->
                each.producerId == producerId
                    && each.firstOffset <= offset
                    && offset <= each.lastOffset);
  }
}
