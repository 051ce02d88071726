package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.storage.file.LogConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Chooses extents to rewrite, in the time that a round has left:
///
/// - Small extents are merged, so the catalog grows with the bytes and not with the rounds.
/// - A compacted log replaces its extents, so old values leave the backup too.
/// - Extents that the store has lost are written again.
/// - Extents leave objects that also hold deleted records.
/// - Extents that a restore has borrowed are copied, so that its source can be deleted.
///
/// It changes nothing. [Rewrites] keeps what it needs to know from one plan to the next.
///
/// @param isLost whether the store is known to have lost an extent
/// @param toEmpty the shared objects whose extents move out
/// @param repackAgeMs how long an object may keep deleted records
record RewritePlanner(
    Archive catalog,
    Predicate<Extent> isLost,
    Set<StoredObject> toEmpty,
    long repackAgeMs,
    long nowMs) {
  private static final int MIN_MERGED = 8;

  /// An extent is merged with later ones when they are this many times its size together. So a byte
  /// is rewritten once for each fourfold growth.
  private static final int GROWTH = 3;

  static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long MIN_COMPACTED_GAIN = 64 << 10;
  private static final long MAX_REPLACED_BYTES = 1 << 30;

  /// @param progress must take effect before the job runs, because it holds compaction back
  record Merge(Optional<Job> job, RewriteProgress progress) {}

  /// The next rewrite that keeps the catalog small, or follows compaction.
  Merge nextMerge(UploadTarget target, RewriteProgress before) {
    PartitionArchive archive = target.archiveIn(catalog);
    LogPositions log = target.log();
    if (archive.extents().isEmpty()) {
      return new Merge(Optional.empty(), before);
    }
    // Newer values have to be in the store before older ones leave it.
    boolean mayReplace =
        followsCompaction(log, archive) && restorableEnd(archive) >= log.compactedTo();
    RewriteProgress progress = mayReplace ? withReplacement(target, archive, before) : before;
    return new Merge(
        mayReplace && progress.replacedTo() >= 0
            ? Optional.of(replacement(log, archive, progress.replacedTo()))
            : repair(log, archive).or(() -> merge(log, archive, progress)),
        progress);
  }

  /// The next merge of any extents that fit into one, for a catalog that is full.
  Optional<Job> nextTightMerge(UploadTarget target, RewriteProgress progress) {
    PartitionArchive archive = target.archiveIn(catalog);
    List<Extent> extents = archive.extents();
    for (int first = 0; first < extents.size(); first++) {
      List<Extent> run =
          isIntact(extents.get(first))
              ? longestRun(target.log(), archive, first, this::isIntact)
              : List.of();
      if (run.size() > 1) {
        return Optional.of(rewrite(target.log(), archive, run, progress));
      }
    }
    return Optional.empty();
  }

  /// The next rewrite that frees an object. These go into objects of their own: quiet partitions
  /// would otherwise move on whenever a busy neighbour is merged.
  Optional<Job> nextMove(UploadTarget target, RewriteProgress progress) {
    PartitionArchive archive = target.archiveIn(catalog);
    List<Extent> extents = archive.extents();
    Predicate<Extent> moves = each -> mustMove(each, archive) && isIntact(each);
    for (int first = 0; first < extents.size(); first++) {
      Extent extent = extents.get(first);
      if (extent.isSkipped() && mustLeaveObject(extent)) {
        return Optional.of(verbatim(extent));
      } else if (moves.test(extent)) {
        List<Extent> run = longestRun(target.log(), archive, first, moves);
        return Optional.of(rewrite(target.log(), archive, run, progress));
      }
    }
    // A purge does not wait for an operator to give up a damaged neighbour that the log cannot
    // repair.
    return extents.stream()
        .filter(
            each ->
                toEmpty.contains(each.stored())
                    && each.stored().seenOffset() < catalog.state().purgedOffset()
                    && each.baseOffset() < target.log().startOffset())
        .findFirst()
        .map(RewritePlanner::verbatim);
  }

  private static Job verbatim(Extent extent) {
    return new Job(Job.Source.VERBATIM, extent.baseOffset(), extent.endOffset(), extent.bytes());
  }

  private boolean isIntact(Extent extent) {
    return !extent.isSkipped() && !isLost.test(extent);
  }

  /// A trim may end inside an extent, which without retention would stay for good.
  private boolean mustMove(Extent extent, PartitionArchive archive) {
    return mustLeaveObject(extent)
        || (extent.baseOffset() < archive.start()
            && nowMs - extent.stored().createdMs() > repackAgeMs);
  }

  /// Whether an extent keeps an object from being deleted.
  boolean mustLeaveObject(Extent extent) {
    return catalog.isBorrowed(extent.stored()) || toEmpty.contains(extent.stored());
  }

  /// Writes the first lost extent again whose records are on disk. A compacted log is replaced as a
  /// whole instead.
  private Optional<Job> repair(LogPositions log, PartitionArchive archive) {
    for (Extent each : archive.extents()) {
      long from = Math.max(archive.start(), each.baseOffset());
      if (from >= log.startOffset() && isLost.test(each)) {
        return followsCompaction(log, archive)
            ? Optional.empty()
            : Optional.of(new Job(Job.Source.REPAIR, from, each.endOffset(), each.bytes()));
      }
    }
    return Optional.empty();
  }

  private Optional<Job> merge(
      LogPositions log, PartitionArchive archive, RewriteProgress progress) {
    List<Extent> extents = archive.extents();
    long smallBytes = TopicPolicy.extentBytes(log.config(), archive) / MIN_MERGED;
    long spanMs = TopicPolicy.extentMs(log.config());
    int first = -1;
    long later = 0;
    for (int i = extents.size() - 1; i >= 0 && extents.get(i).bytes() <= smallBytes; i--) {
      boolean isDue =
          extents.size() - i >= MIN_MERGED
              && (long) GROWTH * extents.get(i).bytes() <= later
              && spanMs(extents.get(i), extents.get(i + 1)) <= spanMs;
      first = isDue ? i : first;
      later += extents.get(i).bytes();
    }
    List<Extent> run =
        first < 0 || !isIntact(extents.get(first))
            ? List.of()
            : longestRun(log, archive, first, this::isIntact);
    return run.size() < 2 ? Optional.empty() : Optional.of(rewrite(log, archive, run, progress));
  }

  /// The extents from `first` on that pass a test, as far as they fit into one.
  private static List<Extent> longestRun(
      LogPositions log, PartitionArchive archive, int first, Predicate<Extent> joins) {
    LogConfig config = log.config();
    List<Extent> extents = archive.extents();
    long room = TopicPolicy.extentBytes(config, archive) - extents.get(first).bytes();
    int end = first + 1;
    while (end < extents.size()
        && joins.test(extents.get(end))
        && extents.get(end).bytes() <= room
        && spanMs(extents.get(first), extents.get(end)) <= TopicPolicy.extentMs(config)) {
      room -= extents.get(end++).bytes();
    }
    return extents.subList(first, end);
  }

  private static long spanMs(Extent first, Extent last) {
    return first.firstTimestamp() < 0 ? 0 : last.maxTimestamp() - first.firstTimestamp();
  }

  private static Job rewrite(
      LogPositions log, PartitionArchive archive, List<Extent> run, RewriteProgress progress) {
    long base = run.getFirst().baseOffset();
    long sameFrom =
        Math.max(archive.start(), Math.max(log.startOffset(), archive.restored().end()));
    boolean isLocal =
        base >= sameFrom
            && base >= progress.differsBelow()
            && (!log.config().retention().isCompacting() || base >= log.compactedTo());
    return new Job(
        isLocal ? Job.Source.COPY : Job.Source.STORE,
        Math.max(base, archive.start()),
        run.getLast().endOffset(),
        run.stream().mapToLong(Extent::bytes).sum());
  }

  /// Begins the replacement of a compacted log if one is due, and none is under way.
  private RewriteProgress withReplacement(
      UploadTarget target, PartitionArchive archive, RewriteProgress progress) {
    if (progress.replacedTo() >= 0 && progress.replacedTo() < archive.end()) {
      return progress;
    }
    boolean isDue =
        delaysTiering(target, archive, progress) || isOutdated(archive, target.log().sizeInBytes());
    return progress.beginningAt(isDue ? archive.start() : -1, target.log().compactedTo());
  }

  /// Extents are replaced from the first on. In the other order, an old value could outlive its
  /// tombstone.
  private static Job replacement(LogPositions log, PartitionArchive archive, long replacedTo) {
    long localBytes = log.bytesBetween(0, archive.end());
    int first = archive.indexOf(replacedTo);
    long from = Math.max(archive.start(), archive.extents().get(first).baseOffset());
    long fullBytes = TopicPolicy.extentBytes(log.config(), archive);
    long to = from;
    long replaced = 0;
    for (Extent each : archive.extents().subList(first, archive.extents().size())) {
      to = each.endOffset();
      replaced += each.bytes();
      if (replaced >= MAX_REPLACED_BYTES
          || (localBytes > fullBytes && log.bytesBetween(from, to) >= fullBytes)) {
        break;
      }
    }
    return new Job(Job.Source.COMPACTED, from, to, log.bytesBetween(from, to));
  }

  /// The end of the extents whose transactions a restore keeps.
  private long restorableEnd(PartitionArchive archive) {
    return archive.extents().stream()
        .filter(each -> each.maxCommitMs() > catalog.state().transactionsMs())
        .mapToLong(Extent::baseOffset)
        .findFirst()
        .orElse(archive.end());
  }

  /// Whether the extents may have records that compaction has removed from the log.
  private static boolean followsCompaction(LogPositions log, PartitionArchive archive) {
    return !archive.isTiered()
        && (log.config().retention().isCompacting() || log.compactedTo() > archive.start());
  }

  /// Whether a partition that was compacted has to be uploaded again before it is tiered. Otherwise
  /// clients would read removed records from the store.
  static boolean delaysTiering(
      UploadTarget target, PartitionArchive archive, RewriteProgress progress) {
    return target.policy().isTiered()
        && !archive.extents().isEmpty()
        && followsCompaction(target.log(), archive)
        && progress.replaced() != target.log().compactedTo();
  }

  private boolean isOutdated(PartitionArchive archive, long localBytes) {
    long gain = archive.bytes() - localBytes;
    long oldestMs =
        archive.extents().stream().mapToLong(each -> each.stored().createdMs()).min().orElseThrow();
    return gain > Math.max(MIN_COMPACTED_GAIN, localBytes / 2)
        || (gain > 0 && nowMs - oldestMs > DAY_MS)
        || catalog.isBorrowed(archive.extents().getFirst().stored())
        || archive.extents().stream().anyMatch(isLost);
  }
}
