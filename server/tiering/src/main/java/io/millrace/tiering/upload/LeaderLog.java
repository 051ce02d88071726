package io.millrace.tiering.upload;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.tiering.read.Seeding;

/// The positions of a log that this broker leads.
record LeaderLog(LedPartition led) implements LogPositions {
  @Override
  public LogConfig config() {
    return led.log().config();
  }

  @Override
  public boolean isRetentionSuspended() {
    return led.log().home().health().isRetentionSuspended();
  }

  @Override
  public long startOffset() {
    return led.log().logStartOffset();
  }

  @Override
  public long endOffset() {
    return led.log().logEndOffset();
  }

  @Override
  public long compactedTo() {
    return led.log().reshaping().compactedTo();
  }

  @Override
  public long sizeInBytes() {
    return led.log().sizeInBytes();
  }

  @Override
  public long bytesBetween(long from, long to) {
    double bytes = 0;
    LogSegments segments = led.log().view().segments();
    for (int i = segments.count() - 1; i >= 0; i--) {
      Segment segment = segments.get(i);
      long end = segment.end();
      long next = segment.nextOffset(end);
      long overlap = Math.min(to, next) - Math.max(from, segment.baseOffset());
      bytes +=
          overlap <= 0
              ? 0
              : (double) Segment.sizeInBytes(end) * overlap / (next - segment.baseOffset());
      if (segment.baseOffset() <= from) {
        break;
      }
    }
    return (long) bytes;
  }

  @Override
  public long leastBytesFrom(long offset) {
    long bytes = 0;
    LogSegments segments = led.log().view().segments();
    for (int i = segments.count() - 1; i >= 0 && segments.get(i).baseOffset() >= offset; i--) {
      bytes += segments.get(i).sizeInBytes();
    }
    return bytes;
  }

  @Override
  public boolean hasEndOf(Extent extent) {
    return Seeding.isIn(led.log(), extent);
  }

  @Override
  public boolean isOnAllDisks(long offset) {
    return led.isOnAllDisks(offset);
  }

  @Override
  public long lowWatermark() {
    return Math.max(0, led.lowWatermark());
  }
}
