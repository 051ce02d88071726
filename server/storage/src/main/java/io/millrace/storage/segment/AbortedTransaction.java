package io.millrace.storage.segment;

/// An aborted transaction. Readers of committed data skip the records of the producer from
/// `firstOffset` to the marker at `lastOffset`.
///
/// `lastStableOffset` is the last stable offset after the abort: below it no transaction was open
/// any more.
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
