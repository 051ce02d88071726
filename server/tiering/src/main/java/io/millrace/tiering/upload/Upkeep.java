package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses extents to rewrite, in the time that a round has left:
///
/// - Small extents are merged, so the catalog grows with the bytes and not with the rounds.
/// - A compacted log replaces its extents, so old values leave the backup too.
/// - Extents that the store has lost are written again.
/// - Extents leave objects that also hold deleted records.
/// - Extents that a restore has borrowed are copied, so that its source can be deleted.
///
/// Used by one task. What it remembers only saves work.
final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
  private static final int MIN_MERGED = 8;

  /// An extent is merged with later ones when they are this many times its size together. So a byte
  /// is rewritten once for each fourfold growth.
  private static final int GROWTH = 3;

  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long MIN_REPACK_AGE_MS = Duration.ofMinutes(1).toMillis();
  private static final long MIN_COMPACTED_GAIN = 64 << 10;
  private static final long MAX_REPLACED_BYTES = 1 << 30;
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(10);

  private final Site site;
  private final Losses losses;
  private final Map<LedPartition, Memory> memories = new WeakHashMap<>();
  private Set<StoredObject> toEmpty = Set.of();
  private Deadline nextSurvey;
  private Deadline deletedPausedUntil;
  private long surveyedPurge = -1;

  private static final class Memory {
    /// Where the replacement of a compacted log goes on; -1 if none is under way. Compaction reads
    /// it.
    volatile long replacedTo = -1;

    /// How far the log was compacted when the last replacement began, and when the last one that
    /// has ended began.
    long replacing = -1;

    long replaced = -1;

    /// The offset below which the log is known to differ from the store.
    long differsBelow;

    @Nullable Deadline pausedUntil;
  }

  Upkeep(Site site, Losses losses) {
    this.site = site;
    this.losses = losses;
    this.nextSurvey = site.clock().deadlineIn(Duration.ZERO);
    this.deletedPausedUntil = nextSurvey;
  }

  /// Looks for the shared objects to empty. That takes a pass over the whole catalog.
  void survey() {
    Archive archive = site.archive();
    long purged = archive.state().purgedOffset();
    // After a purge, uploads that were under way may add more such objects.
    if (site.clock().isPast(nextSurvey) || purged != surveyedPurge || !toEmpty.isEmpty()) {
      long ageMs = repackAgeMs();
      long nowMs = site.clock().wallMs();
      toEmpty = archive.partlyDeadObjects();
      toEmpty.removeIf(each -> each.seenOffset() >= purged && nowMs - each.createdMs() < ageMs);
      nextSurvey = site.clock().deadlineIn(Duration.ofMillis(ageMs / 24));
      surveyedPurge = purged;
    }
  }

  /// The next rewrite that keeps the catalog small, or follows compaction.
  Optional<Job> nextMerge(Claim claim, Archive catalog) {
    PartitionArchive archive = claim.in(catalog);
    return isIdle(claim, archive)
        ? Optional.empty()
        : replacement(claim, archive, catalog)
            .or(() -> repair(claim, archive))
            .or(() -> merge(claim, archive));
  }

  /// The next merge of any extents that fit into one, for a catalog that is full.
  Optional<Job> nextTightMerge(Claim claim, Archive catalog) {
    PartitionArchive archive = claim.in(catalog);
    List<Extent> extents = isIdle(claim, archive) ? List.of() : archive.extents();
    for (int first = 0; first < extents.size(); first++) {
      List<Extent> run =
          isIntact(extents.get(first))
              ? longestRun(claim, archive, first, this::isIntact)
              : List.of();
      if (run.size() > 1) {
        return Optional.of(rewrite(claim, archive, run));
      }
    }
    return Optional.empty();
  }

  /// The next rewrite that frees an object. These go into objects of their own: quiet partitions
  /// would otherwise move on whenever a busy neighbour is merged.
  Optional<Job> nextMove(Claim claim, Archive catalog) {
    PartitionArchive archive = claim.in(catalog);
    List<Extent> extents = isIdle(claim, archive) ? List.of() : archive.extents();
    Predicate<Extent> moves = each -> mustMove(each, archive, catalog) && isIntact(each);
    for (int first = 0; first < extents.size(); first++) {
      Extent extent = extents.get(first);
      if (extent.isSkipped()
          && (catalog.isBorrowed(extent.stored()) || toEmpty.contains(extent.stored()))) {
        return Optional.of(
            new Job(
                claim.led(),
                Job.Source.VERBATIM,
                extent.baseOffset(),
                extent.endOffset(),
                extent.bytes()));
      } else if (moves.test(extent)) {
        return Optional.of(rewrite(claim, archive, longestRun(claim, archive, first, moves)));
      }
    }
    return Optional.empty();
  }

  private boolean isIntact(Extent extent) {
    return !extent.isSkipped() && losses.of(extent).isEmpty();
  }

  /// A trim may end inside an extent, which without retention would stay for good.
  private boolean mustMove(Extent extent, PartitionArchive archive, Archive catalog) {
    return mustMove(extent, catalog)
        || (extent.baseOffset() < archive.start()
            && site.clock().wallMs() - extent.stored().createdMs() > repackAgeMs());
  }

  private long repackAgeMs() {
    return Math.clamp(site.settings().historyMs(), MIN_REPACK_AGE_MS, DAY_MS);
  }

  private boolean mustMove(Extent extent, Archive catalog) {
    return catalog.isBorrowed(extent.stored()) || toEmpty.contains(extent.stored());
  }

  /// Adds those extents of deleted topics that must move. They have no leader, so the first broker
  /// does that.
  void moveDeleted(Wave wave) throws StoreFailure, InterruptedException {
    ClusterImage image = site.catalog().committed();
    if (!site.isFirstIn(image) || !site.clock().isPast(deletedPausedUntil)) {
      return;
    }
    for (DeletedTopic topic : image.topics().trash().oldestFirst()) {
      for (Map.Entry<Integer, PartitionArchive> partition :
          image.archive().of(topic.id()).entrySet()) {
        for (Extent each : partition.getValue().extents()) {
          try {
            if (!wave.isFull() && mustMove(each, image.archive())) {
              wave.addCopy(
                  PartitionArchiveRecord.builder()
                      .topicId(topic.id())
                      .partitionId(partition.getKey()),
                  each);
            }
          } catch (StoreFailure e) {
            throw e;
          } catch (IOException e) {
            deletedPausedUntil = site.clock().deadlineIn(PAUSE_AFTER_FAILURE);
            LOG.warn(
                "An extent of the deleted topic {} stays as it is for now: {}",
                topic.name(),
                e.getMessage());
          }
        }
      }
    }
  }

  private boolean isIdle(Claim claim, PartitionArchive archive) {
    Memory memory = memories.get(claim.led());
    return archive.extents().isEmpty()
        || claim.led().isClosed()
        || (memory != null
            && memory.pausedUntil != null
            && !site.clock().isPast(memory.pausedUntil));
  }

  /// Writes the first lost extent again whose records are on disk. A compacted log is replaced as a
  /// whole instead.
  private Optional<Job> repair(Claim claim, PartitionArchive archive) {
    PartitionLog log = claim.led().log();
    if (!losses.areKnown() || followsCompaction(log, archive)) {
      return Optional.empty();
    }
    for (Extent each : archive.extents()) {
      long from = Math.max(archive.start(), each.baseOffset());
      if (from >= log.logStartOffset() && losses.of(each).isPresent()) {
        return Optional.of(
            new Job(claim.led(), Job.Source.REPAIR, from, each.endOffset(), each.bytes()));
      }
    }
    return Optional.empty();
  }

  private Optional<Job> merge(Claim claim, PartitionArchive archive) {
    List<Extent> extents = archive.extents();
    long smallBytes = TopicPolicy.extentBytes(claim.led().log().config(), archive) / MIN_MERGED;
    long spanMs = TopicPolicy.extentMs(claim.led().log().config());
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
            : longestRun(claim, archive, first, this::isIntact);
    return run.size() < 2 ? Optional.empty() : Optional.of(rewrite(claim, archive, run));
  }

  /// The extents from `first` on that pass a test, as far as they fit into one.
  private static List<Extent> longestRun(
      Claim claim, PartitionArchive archive, int first, Predicate<Extent> joins) {
    LogConfig config = claim.led().log().config();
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

  private Job rewrite(Claim claim, PartitionArchive archive, List<Extent> run) {
    PartitionLog log = claim.led().log();
    long base = run.getFirst().baseOffset();
    long sameFrom =
        Math.max(archive.start(), Math.max(log.logStartOffset(), archive.restored().end()));
    Memory memory = memories.get(claim.led());
    boolean isLocal =
        base >= sameFrom
            && (memory == null || base >= memory.differsBelow)
            && (!log.config().retention().isCompacting() || base >= log.reshaping().compactedTo());
    return new Job(
        claim.led(),
        isLocal ? Job.Source.COPY : Job.Source.STORE,
        Math.max(base, archive.start()),
        run.getLast().endOffset(),
        run.stream().mapToLong(Extent::bytes).sum());
  }

  /// Extents are replaced from the first on. In the other order, an old value could outlive its
  /// tombstone.
  private Optional<Job> replacement(Claim claim, PartitionArchive archive, Archive catalog) {
    PartitionLog log = claim.led().log();
    // Newer values have to be in the store before older ones leave it.
    if (!followsCompaction(log, archive)
        || restorableEnd(archive, catalog) < log.reshaping().compactedTo()) {
      return Optional.empty();
    }
    Memory memory = memories.computeIfAbsent(claim.led(), _ -> new Memory());
    long localBytes = claim.bytesBetween(0, archive.end());
    if (memory.replacedTo < 0 || memory.replacedTo >= archive.end()) {
      boolean isDue =
          delaysTiering(claim, archive) || isOutdated(archive, log.sizeInBytes(), catalog);
      memory.replacedTo = isDue ? archive.start() : -1;
      memory.replacing = log.reshaping().compactedTo();
      // Compaction must not remove a tombstone after its value was uploaded again.
      LedPartition led = claim.led();
      log.reshaping()
          .holds()
          .put(
              "replacement",
              () ->
                  led.isClosed() || memory.replacedTo < 0
                      ? CompactionHolds.NONE
                      : memory.replacedTo);
    }
    if (memory.replacedTo < 0) {
      return Optional.empty();
    }
    int first = archive.indexOf(memory.replacedTo);
    long from = Math.max(archive.start(), archive.extents().get(first).baseOffset());
    long fullBytes = TopicPolicy.extentBytes(log.config(), archive);
    long to = from;
    long replaced = 0;
    for (Extent each : archive.extents().subList(first, archive.extents().size())) {
      to = each.endOffset();
      replaced += each.bytes();
      if (replaced >= MAX_REPLACED_BYTES
          || (localBytes > fullBytes && claim.bytesBetween(from, to) >= fullBytes)) {
        break;
      }
    }
    return Optional.of(
        new Job(claim.led(), Job.Source.COMPACTED, from, to, claim.bytesBetween(from, to)));
  }

  /// The end of the extents whose transactions a restore keeps.
  private static long restorableEnd(PartitionArchive archive, Archive catalog) {
    return archive.extents().stream()
        .filter(each -> each.maxCommitMs() > catalog.state().transactionsMs())
        .mapToLong(Extent::baseOffset)
        .findFirst()
        .orElse(archive.end());
  }

  /// Whether the extents may have records that compaction has removed from the log.
  private static boolean followsCompaction(PartitionLog log, PartitionArchive archive) {
    return !archive.isTiered()
        && (log.config().retention().isCompacting()
            || log.reshaping().compactedTo() > archive.start());
  }

  /// Whether a partition that was compacted has to be uploaded again before it is tiered. Otherwise
  /// clients would read removed records from the store.
  boolean delaysTiering(Claim claim, PartitionArchive archive) {
    PartitionLog log = claim.led().log();
    Memory memory = memories.get(claim.led());
    return claim.policy().isTiered()
        && !archive.extents().isEmpty()
        && followsCompaction(log, archive)
        && (memory == null || memory.replaced != log.reshaping().compactedTo());
  }

  private boolean isOutdated(PartitionArchive archive, long localBytes, Archive catalog) {
    long gain = archive.bytes() - localBytes;
    long oldestMs =
        archive.extents().stream().mapToLong(each -> each.stored().createdMs()).min().orElseThrow();
    return gain > Math.max(MIN_COMPACTED_GAIN, localBytes / 2)
        || (gain > 0 && site.clock().wallMs() - oldestMs > DAY_MS)
        || catalog.isBorrowed(archive.extents().getFirst().stored())
        || (losses.areKnown()
            && archive.extents().stream().anyMatch(each -> losses.of(each).isPresent()));
  }

  /// Notes a job that is committed.
  void noteDone(Job job) {
    if (job.source() == Job.Source.COMPACTED) {
      boolean isLast =
          job.to() >= site.archive().of(job.led().topicId(), job.led().name().partition()).end();
      Memory memory = memories.computeIfAbsent(job.led(), _ -> new Memory());
      memory.replacedTo = isLast ? -1 : job.to();
      memory.replaced = isLast ? memory.replacing : memory.replaced;
    }
  }

  /// Notes a job whose source cannot be used. Returns whether there is another.
  boolean noteFailed(Job job) {
    Memory memory = memories.computeIfAbsent(job.led(), _ -> new Memory());
    if (job.source() == Job.Source.COPY) {
      memory.differsBelow = job.to();
      return true;
    }
    memory.pausedUntil = site.clock().deadlineIn(PAUSE_AFTER_FAILURE);
    return false;
  }
}
