package io.millrace.queue.window;

/// Consecutive records that were read from one batch.
///
/// @param key the hash of the key of a single record that is ordered by it; otherwise
///   [io.millrace.protocol.record.RecordScanner#NO_HASH]
/// @param dueMs the delivery time of a single record; negative if there is none
public record Found(long first, long last, long key, long dueMs) {}
