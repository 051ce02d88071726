package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.checkpoint.DamageMark;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.recovery.LogRecovery;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The damage found in a log, when it was opened or later. If acknowledged records are missing, a
/// [DamageMark] in its directory says so until the loss is dealt with.
public final class LogDamage {
  private static final Logger LOG = LoggerFactory.getLogger(LogDamage.class);

  private final LogView log;
  private final Disk disk;
  private final Checkpoints checkpoints;
  private final Path path;
  private final Set<RecoveryCase> cases;

  /// Held while the lost offsets are rewritten, which both a repair and a follower's task do.
  private final ReentrantLock listing = new ReentrantLock();

  private final List<OffsetRange> restored = new CopyOnWriteArrayList<>();

  /// Whether the log has lost an end whose last offset is unknown, and has not copied it again.
  private volatile boolean isEndGuessed;

  private volatile DamageMark mark;
  private volatile boolean isUnresolved;
  private volatile boolean isFoundInUse;
  private volatile boolean isUnreadableReported;
  private volatile @Nullable Boolean hadLostOffsets;

  /// Every read for a follower asks for lost offsets. A log without any needs no disk call for
  /// that.
  private volatile boolean wasFoundWhole;

  private volatile boolean hasNotedLoss;

  LogDamage(LogView log, LogHome home, Path path, LogRecovery.Findings found) {
    this.log = log;
    this.disk = home.host().disk();
    this.checkpoints = home.checkpoints();
    this.path = path;
    this.cases = Set.copyOf(found.cases());
    this.mark = found.damage();
    this.isEndGuessed = mark.nextOffset() - log.endOffset() >= LogRecovery.MAX_SINCE_CHECKPOINT;
    this.isUnresolved = cases.stream().anyMatch(RecoveryCase::isDamage);
  }

  /// The recovery cases found in the log.
  public Set<RecoveryCase> cases() {
    return cases;
  }

  /// Whether the log listed lost offsets at the first call. Later calls do not use the disk.
  public boolean hadLostOffsets() {
    Boolean known = hadLostOffsets;
    if (known == null) {
      known = !lostOffsetsForFollower().isEmpty();
      hadLostOffsets = known;
    }
    return known;
  }

  /// Whether acknowledged records may be missing and the loss is still unresolved.
  public boolean isUnresolved() {
    return isUnresolved;
  }

  /// Reads the offsets that this replica has lost, in order.
  public List<OffsetRange> lostOffsets() throws IOException {
    return LostOffsets.read(disk, path).orElse(List.of());
  }

  /// Like [#lostOffsets], but empty if the file cannot be read: the records matter more than it.
  public List<OffsetRange> lostOffsetsForFollower() {
    if (wasFoundWhole && !hasNotedLoss) {
      return List.of();
    }
    try {
      List<OffsetRange> lost = lostOffsets();
      wasFoundWhole = lost.isEmpty();
      return lost;
    } catch (IOException e) {
      if (!isUnreadableReported) {
        isUnreadableReported = true;
        LOG.error(
            "Cannot read {}: {}. Replicas that copy this log do not learn which offsets it has lost",
            path.resolve(LostOffsets.FILE),
            e.getMessage());
      }
      return List.of();
    }
  }

  /// Whether the first records of the log are missing.
  public boolean isAtBeginning() {
    return isUnresolved && cases.contains(RecoveryCase.BEGINNING_MISSING);
  }

  /// Whether nothing but the first records is missing.
  public boolean isOnlyAtBeginning() {
    return isAtBeginning()
        && !isFoundInUse
        && cases.stream().filter(RecoveryCase::isDamage).count() == 1;
  }

  /// The first missing offset; the log end offset if only the end is missing. A follower truncates
  /// its log there, to fetch the missing records again.
  public long lostFrom() {
    return Math.min(mark.lostFrom(), log.endOffset());
  }

  /// Notes, durably, that records from `lostFrom` on were found damaged while the log is in use.
  public void found(long lostFrom) throws IOException {
    DamageMark marked = mark.with(new DamageMark(lostFrom, 0));
    marked.write(disk, path);
    mark = marked;
    isFoundInUse = true;
    isUnresolved = true;
  }

  /// Notes that the offsets from `end` on are copied from the leader, and so are no longer lost.
  void forgetLostFrom(long end) throws IOException {
    isEndGuessed = false;
    unlistFrom(end);
  }

  /// See [LostOffsets#truncateAt].
  void unlistFrom(long end) throws IOException {
    listing.lock();
    try {
      LostOffsets.truncateAt(disk, path, end);
    } finally {
      listing.unlock();
    }
  }

  /// Returns the offset at which a log continues that has yet to skip to `offset`. Its lost end may
  /// have had that skip already, and records after it.
  long afterLostSkipTo(long offset, TopicPartition partition) throws IOException {
    OffsetRange lost = new OffsetRange(offset, offset + LogRecovery.MAX_SINCE_CHECKPOINT);
    List<OffsetRange> listed = lostOffsets();
    if ((isEndGuessed || listed.stream().anyMatch(this::isGuessedEnd))
        && !LostOffsets.without(List.of(lost), listed).isEmpty()) {
      noteLost(List.of(lost));
      isEndGuessed = false;
      LOG.warn(
          "this replica of {} lacks the offsets [{}] too, if it had skipped to them",
          partition,
          lost);
    }
    return lostOffsets().stream()
        .filter(range -> range.from() <= offset)
        .mapToLong(OffsetRange::to)
        .reduce(offset, Math::max);
  }

  /// A log that has lost all its segments, or has led since its loss, ends after the guess already.
  private boolean isGuessedEnd(OffsetRange lost) {
    return lost.to() >= log.endOffset()
        && lost.to() - lost.from() >= LogRecovery.MAX_SINCE_CHECKPOINT;
  }

  /// Lists the offsets that a new leader skips after a lost end. Recovery has not listed those of
  /// [RecoveryCase#UNFLUSHED_LOST], because a follower would have copied them again.
  void noteSkipped(OffsetRange skipped, TopicPartition partition) throws IOException {
    if (isEndGuessed
        && !skipped.isEmpty()
        && !LostOffsets.without(List.of(skipped), lostOffsetsForFollower()).isEmpty()) {
      try {
        noteLost(List.of(skipped));
      } catch (DiskFullException e) {
        throw e; // The skip needs space too, and is retried.
      } catch (IOException e) {
        LOG.error("Cannot list lost offsets in {}: {}", path, e.getMessage());
      }
      LOG.warn("this replica of {} lacks the offsets [{}]", partition, skipped);
    }
  }

  /// Notes, durably, offsets that this replica or its leader has lost.
  public void noteLost(List<OffsetRange> offsets) throws IOException {
    hasNotedLoss = true;
    listing.lock();
    try {
      LostOffsets.add(disk, path, offsets);
    } finally {
      listing.unlock();
    }
  }

  /// Notes, durably, lost offsets whose records this replica has again.
  public void noteRestored(List<OffsetRange> offsets) throws IOException {
    listing.lock();
    try {
      restored.addAll(offsets);
      LostOffsets.remove(disk, path, offsets);
    } finally {
      listing.unlock();
    }
  }

  /// The offsets that were restored since the log was opened, the latest last.
  public List<OffsetRange> restored() {
    return List.copyOf(restored);
  }

  /// See [LostOffsets#beforeStart].
  public long lostBeforeStart() {
    long start = log.startOffset();
    return start == 0 ? -1 : LostOffsets.beforeStart(lostOffsetsForFollower(), start);
  }

  /// New records could fill a salvaged segment up to its size in the old checkpoint, and a start
  /// after a crash would take them for the old ones.
  private void outdateCheckpoint() throws IOException {
    try {
      checkpoints.writeIfRecovered();
    } catch (DiskFullException e) {
      LOG.debug("no space for a checkpoint with {}, which the next start scans instead", path, e);
      LogMarks.requireScan(disk, path);
      disk.forceDirectory(path);
      checkpoints.noteMark(path);
    }
  }

  /// Removes the mark, because this replica is no longer expected to have the missing records.
  public void accept() throws IOException {
    outdateCheckpoint();
    disk.delete(path.resolve(LogNames.BEGINNING_LOST));
    disk.delete(path.resolve(LogNames.DAMAGED));
    mark = DamageMark.NONE;
    isUnresolved = false;
  }
}
