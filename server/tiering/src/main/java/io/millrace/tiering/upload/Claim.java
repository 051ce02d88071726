package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.tiering.read.Seeding;
import java.util.Optional;

/// A partition that this broker leads, as one round has found it.
///
/// @param target the offset up to which the round uploads
/// @param isCurrent whether the high watermark was as high as any that a client has seen
record Claim(LedPartition led, TopicPolicy policy, long target, boolean isCurrent) {
  /// How far the offsets of a partition without a backup may run ahead of the catalog. A restore
  /// has to skip them too.
  private static final long OFFSET_SLACK = 10_000_000;

  static Claim of(LedPartition led, TopicPolicy policy, long nowMs) {
    boolean isCurrent = led.isHighWatermarkCurrent();
    long committed = led.highWatermark();
    long target = 0;
    if (policy.followsLog()) {
      target = committed;
    } else if ((policy.isTiered() || led.log().remote() != null) && !policy.isCopyDisabled()) {
      target = policy.endOfDueSegments(led.log().view(), committed, nowMs);
    }
    if (led.log().remote() != null) {
      // Retention may have deleted segments before their upload. Readers wait at such a gap until
      // an empty extent covers it.
      target = Math.max(target, Math.min(committed, led.log().logStartOffset()));
    }
    return new Claim(led, policy, target, isCurrent);
  }

  PartitionArchive in(Archive archive) {
    return archive.of(led.topicId(), led.name().partition());
  }

  static PartitionArchiveRecord.Builder changeOf(LedPartition led) {
    return PartitionArchiveRecord.builder()
        .topicId(led.topicId())
        .partitionId(led.name().partition())
        .leaderEpoch(led.leaderEpoch());
  }

  /// The change that needs no store: retention, a switch of tiering, or the loss of records in an
  /// unclean election. Empty if there is none.
  ///
  /// @param mayTier whether the extents can stand for the local log
  Optional<PartitionArchiveRecord> bookkeeping(
      Site site, Archive catalog, boolean mayTier, long nowMs) {
    PartitionLog log = led.log();
    PartitionArchive archive = in(catalog);
    boolean hasBackup = site.settings().hasBackup();
    boolean isTiered =
        (policy.isTiered() && mayTier) || (archive.isTiered() && needsStore(archive));
    PartitionArchiveRecord.Builder change =
        changeOf(led).mode(isTiered ? PartitionArchive.TIERED : PartitionArchive.BACKUP);
    if (hasBackup && !policy.followsLog() && site.ownership().isInForce()) {
      change.completeMs(policy.isBackedUp() ? catalog.completeMsOf(archive) : 0);
    }
    if (isTiered && archive.isTiered()) {
      change.startOffset(retainedFrom(archive, nowMs));
    } else if (isTiered || policy.isBackedUp()) {
      change.keepBelow(agreedEnd(archive)).startOffset(log.logStartOffset());
    } else {
      boolean isFarAhead = hasBackup && log.logEndOffset() - archive.end() > OFFSET_SLACK;
      change.keepBelow(0).startOffset(isFarAhead ? log.logEndOffset() : archive.end());
    }
    PartitionArchiveRecord record = change.build();
    PartitionArchive after = archive.after(record);
    boolean isSame =
        after.start() == archive.start()
            && after.isTiered() == archive.isTiered()
            && after.completeMs() == archive.completeMs()
            && after.extents().size() == archive.extents().size();
    return isSame ? Optional.empty() : Optional.of(record);
  }

  /// Whether a partition that is not tiered by its settings has records that a disk lacks. Only an
  /// operator may give those up, and never the restored ones.
  private boolean needsStore(PartitionArchive archive) {
    return archive.start() < archive.restored().end()
        || !(policy.deletesOnDisable() || led.isOnAllDisks(archive.start()));
  }

  /// The end of the extents whose records this log has too. A backup follows the log.
  private long agreedEnd(PartitionArchive archive) {
    for (Extent each : archive.extents().reversed()) {
      if (Seeding.isIn(led.log(), each)) {
        return each.endOffset();
      }
    }
    return 0;
  }

  /// Applies the retention of both tiers together. Only committed extents count, so failed uploads
  /// cannot push out good data, and a record in both tiers counts once.
  private long retainedFrom(PartitionArchive archive, long nowMs) {
    LogConfig.Retention retention = led.log().config().retention();
    long excess =
        retention.bytes() < 0
            ? -1
            : archive.bytes() + bytesBetween(archive.end(), Long.MAX_VALUE) - retention.bytes();
    long start = archive.start();
    for (Extent each : archive.extents()) {
      long timestamp = each.maxTimestamp() >= 0 ? each.maxTimestamp() : each.stored().createdMs();
      boolean isExpired =
          each.bytes() == 0 || (retention.ms() >= 0 && nowMs - timestamp > retention.ms());
      if (!retention.isDeleting() || !(isExpired || excess >= each.bytes())) {
        return start;
      }
      excess -= each.bytes();
      start = each.endOffset();
    }
    return Math.max(start, led.log().logStartOffset());
  }

  /// The next extent of new records; empty if the archive has reached the target.
  Optional<Job> nextAppend(PartitionArchive archive) {
    long from = archive.end();
    return from < target
        ? Optional.of(new Job(led, Job.Source.APPEND, from, target, bytesBetween(from, target)))
        : Optional.empty();
  }

  /// Estimates the size of a range of the local log, from the sizes of its segments.
  long bytesBetween(long from, long to) {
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
}
