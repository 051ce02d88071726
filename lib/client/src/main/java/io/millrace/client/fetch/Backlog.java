package io.millrace.client.fetch;

/// The records of a partition that a reader has yet to read.
///
/// @param end after the last record that can be read
/// @param stable the same for readers of committed records, which an open transaction holds back
/// @param timeMs of the next record, in milliseconds since 1970; -1 if there is none, or it has no
///   time
/// @param recordsPerBatch in the next batches, on average; 0 if there are none
public record Backlog(long end, long stable, long timeMs, int recordsPerBatch) {}
