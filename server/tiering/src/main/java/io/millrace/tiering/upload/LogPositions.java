package io.millrace.tiering.upload;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.file.LogConfig;

/// What the planners may ask of a partition's local log. This is a view and not a copy, because
/// some answers take a lock that most plans do not need.
interface LogPositions {
  LogConfig config();

  /// Whether the retention of [#config] may be outdated, and must not delete anything.
  boolean isRetentionSuspended();

  long startOffset();

  long endOffset();

  /// The offset below which the log is compacted.
  long compactedTo();

  long sizeInBytes();

  /// Estimates the size of a range of offsets.
  long bytesBetween(long from, long to);

  /// A size that the records from `offset` on certainly have. No deletion may rely on an estimate.
  long leastBytesFrom(long offset);

  /// Whether the log has the records that an extent ends with.
  boolean hasEndOf(Extent extent);

  /// Whether all replicas have the records from `offset` on.
  boolean isOnAllDisks(long offset);

  /// The lowest start offset of the replicas that may lead.
  long lowWatermark();
}
