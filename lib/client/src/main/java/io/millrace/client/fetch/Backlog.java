package io.millrace.client.fetch;

/// The records of a partition that a reader has not read yet.
///
/// @param end the offset after the last readable record
/// @param stable the last stable offset, which is the end for readers of committed records
/// @param timeMs the next record's timestamp in epoch milliseconds; -1 if there is no next record
///   or it has no timestamp
/// @param recordsPerBatch the average number of records in the next batches; 0 if there are none
/// @param skipped the offsets before the end that a restore of the cluster has skipped
public record Backlog(long end, long stable, long timeMs, int recordsPerBatch, long skipped) {
  /// A backlog without skipped offsets.
  public Backlog(long end, long stable, long timeMs, int recordsPerBatch) {
    this(end, stable, timeMs, recordsPerBatch, 0);
  }
}
