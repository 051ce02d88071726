package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.file.LogConfig;
import java.util.Optional;

/// Decides what a partition appends to its archive, and which of its extents stay. It changes
/// nothing: its results are jobs for the [Uploader], and records for the controller.
///
/// @param hasBackup whether the cluster keeps a backup
/// @param isOwnershipInForce whether all nodes know of backups that do not follow their logs
record UploadPlanner(Archive catalog, boolean hasBackup, boolean isOwnershipInForce) {
  /// How far the offsets of a partition without a backup may run ahead of the catalog. A restore
  /// has to skip them too.
  private static final long OFFSET_SLACK = 10_000_000;

  /// The next extent of new records; empty if the archive has reached the target.
  Optional<Job> nextAppend(UploadTarget target) {
    PartitionArchive archive = target.archiveIn(catalog);
    long from = archive.end();
    long to = target.endOffset();
    // Any other archive begins above its log. If it had extents, tiering would keep that start.
    return from < to && (archive.isTiered() || target.policy().isBackedUp())
        ? Optional.of(new Job(Job.Source.APPEND, from, to, target.log().bytesBetween(from, to)))
        : Optional.empty();
  }

  /// The change which says that a partition has caught up under a new leader, or after a pause of
  /// its uploads. Empty if it has not, or if the catalog says so already.
  Optional<PartitionArchiveRecord> caughtUpChange(UploadTarget target) {
    PartitionArchive archive = target.archiveIn(catalog);
    if (archive.end() < target.endOffset() || !target.isCurrent() || !hasBackup) {
      return Optional.empty();
    }
    int epoch = target.leadership().leaderEpoch();
    boolean resumes =
        target.policy().followsLog() && archive.completeMs() != PartitionArchive.FOLLOWS_LOG;
    return resumes || archive.coveredEpoch() != epoch
        ? Optional.of(
            target
                .leadership()
                .change()
                .coveredEpoch(epoch)
                .completeMs(resumes ? PartitionArchive.FOLLOWS_LOG : -1)
                .build())
        : Optional.empty();
  }

  /// The change that needs no store: retention, a switch of tiering, or the loss of records in an
  /// unclean election. Empty if there is none.
  Optional<PartitionArchiveRecord> boundsChange(
      UploadTarget target, RewriteProgress progress, long nowMs) {
    LogPositions log = target.log();
    TopicPolicy policy = target.policy();
    PartitionArchive archive = target.archiveIn(catalog);
    boolean mayTier = !RewritePlanner.delaysTiering(target, archive, progress);
    boolean isTiered =
        (policy.isTiered() && mayTier)
            || (archive.isTiered() && (needsStore(target, archive) || hidesRecords(log, archive)));
    PartitionArchiveRecord.Builder change =
        target
            .leadership()
            .change()
            .mode(isTiered ? PartitionArchive.TIERED : PartitionArchive.BACKUP);
    if (hasBackup && !policy.followsLog() && isOwnershipInForce) {
      change.completeMs(policy.isBackedUp() ? catalog.completeMsOf(archive) : 0);
    }
    if (isTiered && archive.isTiered()) {
      change.startOffset(retainedFrom(log, archive, nowMs));
    } else if (isTiered || policy.isBackedUp()) {
      change.keepBelow(agreedEnd(log, archive)).startOffset(log.startOffset());
    } else {
      boolean isFarAhead = hasBackup && log.endOffset() - archive.end() > OFFSET_SLACK;
      change.keepBelow(0).startOffset(isFarAhead ? log.endOffset() : archive.end());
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

  /// The change with which a backup begins again at the start of its log, if that is earlier. An
  /// archive grows only at its end. The partition counts as not backed up until it has caught up.
  Optional<PartitionArchiveRecord> restartChange(UploadTarget target) {
    PartitionArchive archive = target.archiveIn(catalog);
    long start = target.log().startOffset();
    return start < archive.start()
            && start >= archive.restored().end()
            && !archive.isTiered()
            && target.policy().followsLog()
            && isOwnershipInForce
        ? Optional.of(
            target.leadership().change().keepBelow(0).startOffset(start).completeMs(0).build())
        : Optional.empty();
  }

  /// Whether a partition that is not tiered by its settings has records that a disk lacks. Only an
  /// operator may give those up, and never the restored ones.
  private static boolean needsStore(UploadTarget target, PartitionArchive archive) {
    return archive.start() < archive.restored().end()
        || !(target.policy().deletesOnDisable() || target.log().isOnAllDisks(archive.start()));
  }

  /// Whether a replica still has records below the start of a tiered partition. Only the catalog
  /// hides them, so the end of tiering would undo a trim.
  private static boolean hidesRecords(LogPositions log, PartitionArchive archive) {
    return log.lowWatermark() < archive.start();
  }

  /// The end of the extents whose records this log has too. A backup follows the log.
  private static long agreedEnd(LogPositions log, PartitionArchive archive) {
    for (Extent each : archive.extents().reversed()) {
      if (log.hasEndOf(each)) {
        return each.endOffset();
      }
    }
    return 0;
  }

  /// Applies the retention of both tiers together. Only committed extents count, so failed uploads
  /// cannot push out good data, and a record in both tiers counts once.
  private static long retainedFrom(LogPositions log, PartitionArchive archive, long nowMs) {
    LogConfig.Retention retention = log.config().retention();
    boolean isDeleting = retention.isDeleting() && !log.isRetentionSuspended();
    long excess =
        retention.bytes() < 0
            ? -1
            : archive.bytes() + log.leastBytesFrom(archive.end()) - retention.bytes();
    long start = archive.start();
    for (Extent each : archive.extents()) {
      long timestamp = each.maxTimestamp() >= 0 ? each.maxTimestamp() : each.stored().createdMs();
      boolean isExpired =
          each.bytes() == 0 || (retention.ms() >= 0 && nowMs - timestamp > retention.ms());
      if (!isDeleting || !(isExpired || excess >= each.bytes())) {
        return start;
      }
      excess -= each.bytes();
      start = each.endOffset();
    }
    return Math.max(start, log.startOffset());
  }
}
