package io.millrace.tiering.upload;

import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogView;
import io.millrace.storage.segment.LogSegments;

/// What a topic's settings ask of the store.
///
/// @param isBackedUp whether records are uploaded as soon as they are committed
record TopicPolicy(Config config, boolean isBackedUp, boolean isTiered) {

  private static final long AS_TOTAL = -2;

  /// Larger extents would make retention coarse, and the repetition of an upload costly.
  private static final long USUAL_EXTENT_BYTES = 128 << 20;

  private static final long MAX_EXTENT_BYTES = 1 << 30;

  /// The number of extents at which those of a partition begin to grow.
  private static final int MANY_EXTENTS = 1_000;

  static TopicPolicy of(UploadContext context, String topic) {
    Config config = context.topics().apply(topic);
    return new TopicPolicy(
        config,
        context.settings().backsUp(topic, config),
        config.get(TopicKeys.REMOTE_STORAGE_ENABLE) && !TopicNames.isInternal(topic));
  }

  boolean isCopyDisabled() {
    return config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE);
  }

  /// Whether the operator has agreed to lose the records that are only in the store.
  boolean deletesOnDisable() {
    return config.get(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE);
  }

  /// Whether the backup gets the new records.
  boolean followsLog() {
    return isBackedUp && !isCopyDisabled();
  }

  /// The limits of the local log of a tiered partition.
  LogConfig.Retention localRetention(LogConfig.Retention total) {
    long ms = config.get(TopicKeys.LOCAL_RETENTION_MS);
    long bytes = config.get(TopicKeys.LOCAL_RETENTION_BYTES);
    return new LogConfig.Retention(
        total.isDeleting(),
        false,
        false,
        ms == AS_TOTAL ? total.ms() : ms,
        bytes == AS_TOTAL ? total.bytes() : bytes,
        total.fileDeleteDelayMs());
  }

  /// The end of the sealed segments that have waited long enough for their upload (KIP-1241).
  long endOfDueSegments(LogView log, long committed, long nowMs) {
    LogConfig.Retention local = localRetention(log.config().retention());
    long lagMs = orElse(config.get(TopicKeys.REMOTE_COPY_LAG_MS), local.ms());
    long lagBytes = orElse(config.get(TopicKeys.REMOTE_COPY_LAG_BYTES), local.bytes());
    LogSegments segments = log.segments();
    long bytesAfter = segments.sizeInBytes();
    long end = 0;
    for (int i = 0;
        i + 1 < segments.count() && segments.get(i + 1).baseOffset() <= committed;
        i++) {
      bytesAfter -= segments.get(i).sizeInBytes();
      boolean isOld =
          lagMs == 0 || (lagMs > 0 && nowMs - segments.get(i).retentionTimestamp() >= lagMs);
      if (!isOld && (lagBytes < 0 || bytesAfter < lagBytes)) {
        break;
      }
      end = segments.get(i + 1).baseOffset();
    }
    return end;
  }

  private static long orElse(long lag, long retention) {
    return lag < 0 ? retention : lag;
  }

  /// The size at which an extent is full. Retention deletes whole extents, so it follows
  /// `segment.bytes`, unless that would flood the catalog.
  static long extentBytes(LogConfig config, PartitionArchive archive) {
    long usual = Math.min(config.segments().bytes(), USUAL_EXTENT_BYTES);
    return Math.min(MAX_EXTENT_BYTES, Math.max(usual, archive.bytes() / MANY_EXTENTS));
  }

  /// The time that the records of a merged extent may span, so that retention stays punctual.
  static long extentMs(LogConfig config) {
    long retentionMs = config.retention().isDeleting() ? config.retention().ms() : -1;
    return retentionMs < 0
        ? Long.MAX_VALUE
        : Math.max(Math.min(config.segments().ms(), retentionMs), retentionMs / MANY_EXTENTS);
  }
}
