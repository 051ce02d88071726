package io.millrace.storage.segment;

/// The times at which records of a sealed segment exceed an age limit of their topic, even without
/// new writes. The compactor reads them from the batch headers, once for each segment.
///
/// The last record of a log is left out, because compaction keeps it.
///
/// @param firstRecordMs the timestamp of the first batch with records of a producer; [#NEVER] if
///   there is none, -1 if it has no timestamp
/// @param horizonMs the earliest time at which a tombstone may be removed; [#NEVER] if there is
///   none
/// @param horizonOffset the last offset of the batch with that tombstone
/// @param keptOffset the offset of the record that was left out; -1 if none was
public record SegmentAges(long firstRecordMs, long horizonMs, long horizonOffset, long keptOffset) {
  public static final long NEVER = Long.MAX_VALUE;
}
