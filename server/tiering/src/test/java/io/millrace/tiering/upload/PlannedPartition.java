package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.LogConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A partition for the planners, of which each record takes [#RECORD_BYTES]. Tests set its fields.
final class PlannedPartition implements LogPositions {
  static final int RECORD_BYTES = 1_000;
  static final Leadership LEADERSHIP = new Leadership(new Uuid(1, 1), 0, 3);

  final Map<String, String> settings = new HashMap<>();
  Archive catalog = Archive.NONE;
  LogConfig.Retention retention = new LogConfig.Retention(true, false, false, -1, -1, 0);
  boolean isBackedUp = true;
  boolean isTiered;
  boolean isCurrent = true;
  boolean isOnAllDisks;
  long start;
  long followerStart = Long.MAX_VALUE;
  long end;
  long compactedTo;

  /// The bytes that compaction has removed.
  long removedBytes;

  /// From here on the log has other records than the store.
  long divergesAt = Long.MAX_VALUE;

  /// Appends extents of ten records to the log and the catalog. An offset is also its timestamp.
  void upload(int extents) {
    for (int i = 0; i < extents; i++, end += 10) {
      StoredObject object =
          StoredObject.builder().archive(catalog.state().id()).number(end).build();
      commit(
          LEADERSHIP
              .change()
              .extents(
                  List.of(
                      Extent.builder()
                          .baseOffset(end)
                          .endOffset(end + 10)
                          .bytes(10 * RECORD_BYTES)
                          .firstTimestamp(end)
                          .maxTimestamp(end + 9)
                          .maxCommitMs(-1)
                          .stored(object)
                          .build()))
              .build());
    }
  }

  void tier() {
    isTiered = true;
    commit(LEADERSHIP.change().mode(PartitionArchive.TIERED).build());
  }

  void commit(PartitionArchiveRecord change) {
    catalog = catalog.apply(change);
  }

  PartitionArchive archive() {
    return LEADERSHIP.archiveIn(catalog);
  }

  UploadTarget target() {
    TopicPolicy policy =
        new TopicPolicy(
            TopicConfigs.effective(BrokerConfigs.read(Map.of()), settings), isBackedUp, isTiered);
    return new UploadTarget(LEADERSHIP, policy, this, end, isCurrent);
  }

  @Override
  public LogConfig config() {
    LogConfig usual = LogConfig.DEFAULTS;
    return new LogConfig(
        usual.segments(),
        retention,
        usual.compaction(),
        usual.flushing(),
        usual.batches(),
        usual.timestamps());
  }

  @Override
  public boolean isRetentionSuspended() {
    return false;
  }

  @Override
  public long startOffset() {
    return start;
  }

  @Override
  public long endOffset() {
    return end;
  }

  @Override
  public long compactedTo() {
    return compactedTo;
  }

  @Override
  public long sizeInBytes() {
    return bytesBetween(start, end) - removedBytes;
  }

  @Override
  public long bytesBetween(long from, long to) {
    return Math.max(0, Math.min(to, end) - Math.max(from, start)) * RECORD_BYTES;
  }

  @Override
  public long leastBytesFrom(long offset) {
    return bytesBetween(offset, Long.MAX_VALUE);
  }

  @Override
  public boolean hasEndOf(Extent extent) {
    return extent.endOffset() <= Math.min(end, divergesAt);
  }

  @Override
  public boolean isOnAllDisks(long offset) {
    return isOnAllDisks;
  }

  @Override
  public long lowWatermark() {
    return Math.min(start, followerStart);
  }
}
