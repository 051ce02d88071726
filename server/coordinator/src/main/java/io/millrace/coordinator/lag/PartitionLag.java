package io.millrace.coordinator.lag;

import java.util.OptionalDouble;

/// The lag of a group in one partition.
///
/// @param committed the offset of the next record that the group reads
/// @param end the offset after the last readable record
/// @param lastStableOffset the last stable offset, which an open transaction holds back
/// @param seconds the age of the next record; empty if it is not known
/// @param recordsPerBatch 0 if it is not known
/// @param skipped the offsets between the two that a restore has skipped
public record PartitionLag(
    long committed,
    long end,
    long lastStableOffset,
    OptionalDouble seconds,
    int recordsPerBatch,
    long skipped) {
  /// A lag without skipped offsets.
  public PartitionLag(
      long committed,
      long end,
      long lastStableOffset,
      OptionalDouble seconds,
      int recordsPerBatch) {
    this(committed, end, lastStableOffset, seconds, recordsPerBatch, 0);
  }

  /// The lag at a point in time.
  ///
  /// @param timeMs the timestamp of the next record; -1 if there is no record or it has no
  ///   timestamp
  public static PartitionLag at(
      long nowMs,
      long committed,
      long end,
      long stable,
      long timeMs,
      int recordsPerBatch,
      long skipped) {
    OptionalDouble seconds = committed >= end ? OptionalDouble.of(0) : age(timeMs, nowMs);
    return new PartitionLag(committed, end, stable, seconds, recordsPerBatch, skipped);
  }

  /// The age of a record in seconds; empty if its timestamp is -1.
  public static OptionalDouble age(long timeMs, long nowMs) {
    return timeMs < 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(0, nowMs - timeMs) / 1000.0);
  }

  public long records() {
    return Math.max(0, end - committed - skipped);
  }

  /// Whether the group has read all that an open transaction lets it read.
  boolean isHeldBack() {
    return committed >= lastStableOffset && lastStableOffset < end;
  }
}
