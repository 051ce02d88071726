package io.millrace.storage.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reserves the last part of a disk, which produced records may not use. This leaves space for the
/// work that must continue on a nearly full disk: metadata, consumer group offsets, transaction
/// markers, checkpoints, and the writes needed to delete data.
///
/// New copies of logs stop first, at one and three quarters of the reserve. Deleted topics are
/// purged below one and a half, so a move costs no records and blocks no producer.
///
/// Producers are rejected when less than the reserve is free. Replicated records are rejected when
/// less than half of it is free, so followers can replicate what the leader has accepted even if
/// their disks are fuller. The last eighth is only for metadata and deletion; groups and
/// transactions must then wait too.
///
/// The free space is checked every second ([#review]), and after a number of [WrittenBytes] that
/// shrinks as the next limit gets closer. So appends cannot use up the reserve between two checks,
/// and need no system call for it in between.
public final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

  private static final long MEGABYTE = 1L << 20;

  /// By default, the reserve is 2 % of the disk within these limits, but never more than a tenth of
  /// the disk.
  private static final long MIN_DEFAULT_BYTES = 32 * MEGABYTE;

  private static final long MOST = 1024 * MEGABYTE;

  private static final long BLOCK_BYTES = 4 << 10;

  private static final long MIN_ALLOWANCE = 64 << 10;

  /// The number of reviews without a failed write after which a shortage counts as over, if the OS
  /// rejected a write despite apparent free space (as with an exhausted quota).
  private static final int QUIET_REVIEWS = 10;

  /// A move that waits retries more often than once in this many reviews.
  private static final int WAIT_REVIEWS = 30;

  private final Disk disk;
  private final Path path;
  private final Optional<Long> configured;
  private final WrittenBytes written;
  private final LogFileLimit logFiles = new LogFileLimit(this);
  private final ReentrantLock lock = new ReentrantLock();

  /// The total of [#written] at which the next check is due.
  private volatile long nextCheck;

  /// The total of [#written] at which the disk would be full, if it took all writes of the node.
  private volatile long totalWhenFull = Long.MAX_VALUE / 2;

  /// As of the last check.
  private volatile Disk.Space space = new Disk.Space(0, 0);

  private volatile long spareBytes;

  /// See [Disk#fileSystemOf]. Empty before the first check.
  private volatile String fileSystem = "";

  /// Whether a shortage was logged, and its end has not been logged yet.
  @GuardedBy("lock")
  private boolean isReported;

  /// The reviews left until a write rejected by the OS no longer counts.
  @GuardedBy("lock")
  private int quietReviewsLeft;

  /// The reviews left until the last refusal of a move no longer counts.
  private final AtomicInteger waitReviewsLeft = new AtomicInteger();

  /// The size of that append, if it was refused for its size.
  private volatile int waitingBytes;

  /// The last use, in enum order, that is currently rejected; null if none is.
  private volatile @Nullable Use refused;

  /// Unlike [#refused], this stays set while appends are retried after the OS rejected a write.
  private volatile DirectoryState state = DirectoryState.HEALTHY;

  /// The kinds of appends and new logs, in the order in which they are rejected as space runs out.
  public enum Use {
    /// Records of a log that is being moved here, from another broker or directory.
    MOVED,
    /// Records of producers.
    PRODUCED,
    /// Records that a replica copies to stay in sync, or to be so again.
    COPIED,
    /// Records of the group and transaction coordinators, written here or replicated.
    ESSENTIAL
  }

  /// @param configured `disk.reserve.bytes`; empty for a share of the disk
  public DiskReserve(Disk disk, Path path, Optional<Long> configured, WrittenBytes written) {
    this.written = written;
    this.disk = disk;
    this.path = path;
    this.configured = configured;
  }

  /// The size and free space of the disk at the last check. Does not touch the disk.
  public Disk.Space space() {
    return space;
  }

  /// Equal for directories that share their [#space]. Does not touch the disk.
  public String fileSystem() {
    return fileSystem;
  }

  /// The size of the reserve, as of the last check.
  public long sizeInBytes() {
    return bytes(configured, space.totalBytes());
  }

  /// The size of the reserve on a disk of this size.
  static long bytes(Optional<Long> configured, long diskBytes) {
    return configured.isPresent()
        ? Math.min(configured.get(), diskBytes)
        : Math.min(Math.clamp(diskBytes / 50, MIN_DEFAULT_BYTES, MOST), diskBytes / 10);
  }

  /// Returns how many bytes must be freed so that producers can continue for a while: the target is
  /// one and a half times the reserve. Zero or less if there is enough space.
  public long missingBytes() {
    Disk.Space known = space;
    long reserve = bytes(configured, known.totalBytes());
    long missing = reserve + reserve / 2 - known.usableBytes();
    lock.lock();
    try {
      // If a quota is exhausted, the missing amount is unknown.
      boolean wasRefused = quietReviewsLeft >= QUIET_REVIEWS - 1;
      return wasRefused ? Math.max(missing, 1) : missing;
    } finally {
      lock.unlock();
    }
  }

  /// Throws an exception if nothing may be written for this use now.
  public void admit(Use use) throws LogDirectoryFullException {
    if (!admits(use)) {
      throw use == Use.MOVED ? new LogDirectoryFullException(explanationForMoves()) : refusal();
    }
  }

  public boolean admits(Use use) {
    lookIfDue();
    Use lastRefused = refused;
    if (use == Use.MOVED && lastRefused != null) {
      noteWaitingMove(0);
    }
    return lastRefused == null || use.compareTo(lastRefused) > 0;
  }

  public LogFileLimit logFiles() {
    return logFiles;
  }

  /// Whether this share of the reserve stays free after `bytes` are written. If the space is
  /// unknown, the write will tell.
  boolean keepsFree(double share, long bytes) {
    lookIfDue();
    if (space.usableBytes() - bytes < sizeInBytes() / 8) {
      look(false); // The end is near, or a deletion has just freed space.
    }
    return space.totalBytes() == 0 || space.usableBytes() - bytes >= sizeInBytes() * share;
  }

  /// Sets space aside for an append of a move, which closes the claim afterwards. Without that,
  /// large batches from several leaders would pass the limit together. Empty if it has to wait.
  public Optional<WrittenBytes.Claim> claimForMove(int bytes) {
    if (!admits(Use.MOVED)) {
      return Optional.empty();
    }
    WrittenBytes.Claim claim = written.claim(bytes);
    if (!fits(claim)) {
      look(false);
    }
    if (fits(claim)) {
      return Optional.of(claim);
    }
    claim.close();
    noteWaitingMove(bytes);
    return Optional.empty();
  }

  /// Half of the way from the limit of moves to a purge is for the appends that cross the limit.
  private boolean fits(WrittenBytes.Claim claim) {
    long reserve = sizeInBytes();
    return claim.totalAfter() <= totalWhenFull - moveLimit(reserve) + reserve / 8;
  }

  private void noteWaitingMove(int bytes) {
    waitingBytes = bytes;
    if (waitReviewsLeft.getAndSet(WAIT_REVIEWS) == 0) {
      LOG.warn("{}", explanationForMoves());
    }
  }

  /// Present if a move has been refused in the last seconds.
  public Optional<String> whyMovesWait() {
    return waitReviewsLeft.get() > 0 ? Optional.of(explanationForMoves()) : Optional.empty();
  }

  /// The state of the directory with respect to free space, as of the last check.
  public DirectoryState state() {
    return state;
  }

  /// Counts a new file or directory, which takes a block however small it is.
  public void noteCreated() {
    written.add(BLOCK_BYTES);
  }

  /// Counts the blocks that a file has gained. One byte in each of 10,000 logs can take 40 MB.
  public void noteGrown(long fromSize, long toSize) {
    long blocks = Math.ceilDiv(toSize, BLOCK_BYTES) - Math.ceilDiv(fromSize, BLOCK_BYTES);
    if (blocks > 0) {
      written.add(blocks * BLOCK_BYTES);
    }
  }

  /// Counts the bytes by which the journal or a copy has grown.
  public void noteAppended(long bytes) {
    written.add(bytes);
  }

  /// Checks the free space. Called every second.
  public void review() {
    look(true);
    waitReviewsLeft.updateAndGet(left -> Math.max(0, left - 1));
  }

  /// Notes that the OS has rejected a write. Returns the exception to throw for an append.
  public LogDirectoryFullException refuse(DiskFullException cause) {
    LOG.debug("no space in {}", path, cause);
    lock.lock();
    try {
      quietReviewsLeft = QUIET_REVIEWS;
      lookLocked(false);
      enter(Use.ESSENTIAL);
    } finally {
      lock.unlock();
    }
    return refusal();
  }

  private void lookIfDue() {
    if (written.total() >= nextCheck) {
      look(false);
    }
  }

  private void look(boolean isReview) {
    // If another task is checking now, its result serves this one too.
    if (lock.tryLock()) {
      try {
        lookLocked(isReview);
      } finally {
        lock.unlock();
      }
    }
  }

  @GuardedBy("lock")
  private void lookLocked(boolean isReview) {
    long before = written.total();
    Disk.Space now;
    try {
      if (fileSystem.isEmpty()) {
        fileSystem = disk.fileSystemOf(path);
      }
      now = disk.space(path);
    } catch (IOException e) {
      // If the disk has failed, the next write detects it.
      LOG.debug("the free space of {} is unknown", path, e);
      nextCheck = before + MIN_ALLOWANCE;
      return;
    }
    space = now;
    totalWhenFull = before + now.usableBytes();
    long reserve = bytes(configured, now.totalBytes());
    // Hysteresis: require a little more than the reserve, or the state would flap.
    long wanted = isReported ? reserve + reserve / 8 : reserve;
    long free = now.usableBytes();
    long moveLimit = moveLimit(reserve);
    spareBytes = free - moveLimit;
    Use withSpace = free < moveLimit ? Use.MOVED : null;
    // Other nodes and programs may write to the same disk, so the space up to the next limit is
    // granted in parts.
    long left = free - (withSpace == null ? moveLimit : reserve);
    nextCheck = before + Math.max(left / 4, Math.max(reserve / 32, MIN_ALLOWANCE));
    if (free < reserve / 8) {
      enter(Use.ESSENTIAL);
    } else if (free < reserve / 2) {
      enter(Use.COPIED);
    } else if (free < wanted) {
      enter(Use.PRODUCED);
    } else if (quietReviewsLeft == 0) {
      enter(withSpace);
    } else if (isReview) {
      // Only the OS knows whether there is space again, so let appends try.
      quietReviewsLeft--;
      refused = withSpace;
    }
  }

  private static long moveLimit(long reserve) {
    return 2 * reserve - reserve / 4;
  }

  @GuardedBy("lock")
  private void enter(@Nullable Use nextRefused) {
    refused = nextRefused;
    state =
        switch (nextRefused) {
          case null -> DirectoryState.HEALTHY;
          case MOVED -> DirectoryState.HEALTHY;
          case PRODUCED -> DirectoryState.LOW_ON_SPACE;
          case COPIED -> DirectoryState.NEARLY_FULL;
          case ESSENTIAL -> DirectoryState.FULL;
        };
    boolean isShort = state != DirectoryState.HEALTHY;
    if (isShort && !isReported) {
      LOG.error("{}", explanation());
    } else if (!isShort && isReported) {
      LOG.info("{} has space again: {} are free", path, megabytes(space.usableBytes()));
    }
    isReported = isShort;
  }

  /// Returns the exception for a write that the reserve does not admit.
  public LogDirectoryFullException refusal() {
    return new LogDirectoryFullException(explanation());
  }

  private String explanationForMoves() {
    Disk.Space known = space;
    long limit = moveLimit(bytes(configured, known.totalBytes()));
    if (known.usableBytes() >= limit && state != DirectoryState.HEALTHY) {
      return explanation();
    }
    long needed = waitingBytes;
    return "Moves to %s wait: it has %s left, and they %sleave %s for other records (disk.reserve.bytes). Free space there, or move the replicas elsewhere"
        .formatted(
            path,
            megabytes(known.usableBytes()),
            needed < MEGABYTE ? "" : "need " + megabytes(needed) + " at once and ",
            megabytes(limit));
  }

  private String explanation() {
    Disk.Space known = space;
    long reserve = bytes(configured, known.totalBytes());
    String free = megabytes(known.usableBytes());
    String reason =
        known.usableBytes() < reserve + reserve / 8
            ? "%s has %s left, and keeps %s in reserve (disk.reserve.bytes)"
                .formatted(path, free, megabytes(reserve))
            : "%s has %s left, but the system rejects writes: a quota or the number of files may be exhausted"
                .formatted(path, free);
    return reason
        + ". Records are refused until there is space: delete topics or records, shorten retention.ms"
        + " or retention.bytes, or enlarge the disk (docs/troubleshooting.md#a-disk-is-full-or-hangs)";
  }

  private static String megabytes(long bytes) {
    return bytes / MEGABYTE + " MB";
  }

  /// Whether `bytes` beyond the limit of moves were free at the last check, and no write has failed
  /// lately. What takes space only for speed asks this, so that it never causes a purge.
  public boolean hasAmpleSpace(long bytes) {
    return state == DirectoryState.HEALTHY && spareBytes >= bytes;
  }
}
