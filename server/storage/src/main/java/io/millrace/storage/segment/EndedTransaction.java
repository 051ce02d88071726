package io.millrace.storage.segment;

/// An ended transaction with data, from its first offset to its marker. `lastStableOffset` is the
/// first offset of the transactions that were still open, or the offset after the marker if none
/// was.
public record EndedTransaction(
    long producerId,
    long firstOffset,
    long markerOffset,
    boolean isAborted,
    long lastStableOffset) {}
