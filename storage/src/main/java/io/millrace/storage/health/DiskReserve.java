package io.millrace.storage.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last part of a disk, which the records of producers may not take. So there is room for all
/// that has to go on when a disk is nearly full: metadata, offsets of groups, ends of transactions,
/// checkpoints, and whatever it takes to delete something.
///
/// Producers are refused when less is free than the reserve. Copies of a leader's records are
/// refused when less than half of it is free. So followers can copy the records that the leader has
/// accepted, although their disks are not equally full. The last eighth is for the metadata and for
/// deleting, and groups and transactions have to wait, too.
///
/// The free space is looked at every second ([#review]), and after a number of appended bytes that
/// gets smaller the closer the reserve is. So appends cannot use up the reserve between two checks,
/// and make no system call for it in between.
public final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

  private static final long MEGABYTE = 1L << 20;

  /// Unless the settings say otherwise, the reserve is 2 % of the disk within these limits, but
  /// never more than a tenth of the disk.
  private static final long LEAST = 32 * MEGABYTE;

  private static final long MOST = 1024 * MEGABYTE;

  private static final long LEAST_ALLOWANCE = 64 << 10;

  /// After the system has refused a write although there seems to be space, as it does when a quota
  /// is used up: how many reviews without another refusal it takes to count as over.
  private static final int QUIET_REVIEWS = 10;

  private final Disk disk;
  private final Path path;
  private final Optional<Long> configured;
  private final ReentrantLock lock = new ReentrantLock();

  /// The bytes that may be appended before the next look.
  private final AtomicLong allowance = new AtomicLong();

  /// As of the last look.
  private volatile Disk.Space space = new Disk.Space(0, 0);

  /// Whether the log has a line that room is short, and none yet that this is over.
  @GuardedBy("lock")
  private boolean isReported;

  /// The reviews that are still to come until a refusal by the system is over.
  @GuardedBy("lock")
  private int quietReviewsLeft;

  /// The last of the uses that are refused now; null if none is.
  private volatile @Nullable Use refused;

  /// Unlike [#refused], this stays while appends are tried after a refusal by the system.
  private volatile DirectoryState state = DirectoryState.HEALTHY;

  /// The kinds of appends, in the order in which they are refused when space gets short.
  public enum Use {
    /// Records of producers.
    PRODUCED,
    /// Records that were appended elsewhere.
    COPIED,
    /// What groups and transactions need, here and as a copy.
    ESSENTIAL
  }

  /// @param configured `disk.reserve.bytes`; empty for a share of the disk
  public DiskReserve(Disk disk, Path path, Optional<Long> configured) {
    this.disk = disk;
    this.path = path;
    this.configured = configured;
  }

  /// The size of the reserve on a disk of this size.
  static long bytes(Optional<Long> configured, long diskBytes) {
    return configured.isPresent()
        ? Math.min(configured.get(), diskBytes)
        : Math.min(Math.clamp(diskBytes / 50, LEAST, MOST), diskBytes / 10);
  }

  /// How many bytes have to become free so that producers can go on for a while: the free space is
  /// to be one and a half times the reserve. Zero or less if there is enough.
  public long missingBytes() {
    Disk.Space known = space;
    long reserve = bytes(configured, known.totalBytes());
    long missing = reserve + reserve / 2 - known.usableBytes();
    lock.lock();
    try {
      // If a quota is used up, nobody knows how much is missing.
      boolean wasRefused = quietReviewsLeft >= QUIET_REVIEWS - 1;
      return wasRefused ? Math.max(missing, 1) : missing;
    } finally {
      lock.unlock();
    }
  }

  /// Throws an exception if nothing may be appended for this use now.
  public void admit(Use use) throws LogDirectoryFullException {
    if (!admits(use)) {
      throw refusal();
    }
  }

  public boolean admits(Use use) {
    lookIfDue();
    Use lastRefused = refused;
    return lastRefused == null || use.compareTo(lastRefused) > 0;
  }

  /// The state of the directory as far as its space goes, as of the last look.
  public DirectoryState state() {
    return state;
  }

  /// Counts what was appended.
  public void noteAppended(int bytes) {
    allowance.addAndGet(-bytes);
  }

  /// Looks at the free space. Called every second.
  public void review() {
    look(true);
  }

  /// Notes that the system has refused a write. Returns the exception to throw for an append.
  public LogDirectoryFullException refuse(DiskFullException cause) {
    LOG.debug("no room in {}", path, cause);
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
    if (allowance.get() <= 0) {
      look(false);
    }
  }

  private void look(boolean isReview) {
    // Whoever looks now looks for all.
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
    Disk.Space now;
    try {
      now = disk.space(path);
    } catch (IOException e) {
      // If the disk has failed, the next write tells.
      LOG.debug("the free space of {} is unknown", path, e);
      allowance.set(LEAST_ALLOWANCE);
      return;
    }
    space = now;
    long reserve = bytes(configured, now.totalBytes());
    // A little more than the reserve has to be free again, or producers would come and go.
    long wanted = isReported ? reserve + reserve / 8 : reserve;
    long left = now.usableBytes() - reserve;
    // Other nodes and programs may write to the same disk, so what is left is not given out at
    // once.
    allowance.set(Math.max(left / 4, Math.max(reserve / 16, LEAST_ALLOWANCE)));
    long free = now.usableBytes();
    if (free < reserve / 8) {
      enter(Use.ESSENTIAL);
    } else if (free < reserve / 2) {
      enter(Use.COPIED);
    } else if (free < wanted) {
      enter(Use.PRODUCED);
    } else if (quietReviewsLeft == 0) {
      enter(null);
    } else if (isReview) {
      // The system alone knows whether there is room again, so appends are tried.
      quietReviewsLeft--;
      refused = null;
    }
  }

  @GuardedBy("lock")
  private void enter(@Nullable Use nextRefused) {
    refused = nextRefused;
    state =
        switch (nextRefused) {
          case null -> DirectoryState.HEALTHY;
          case PRODUCED -> DirectoryState.LOW_ON_SPACE;
          case COPIED -> DirectoryState.NEARLY_FULL;
          case ESSENTIAL -> DirectoryState.FULL;
        };
    boolean isShort = nextRefused != null;
    if (isShort && !isReported) {
      LOG.error("{}", explanation());
    } else if (!isShort && isReported) {
      LOG.info("{} has room again: {} are free", path, megabytes(space.usableBytes()));
    }
    isReported = isShort;
  }

  private LogDirectoryFullException refusal() {
    return new LogDirectoryFullException(explanation());
  }

  private String explanation() {
    Disk.Space known = space;
    long reserve = bytes(configured, known.totalBytes());
    String free = megabytes(known.usableBytes());
    String reason =
        known.usableBytes() < reserve + reserve / 8
            ? "%s has %s left, and keeps %s in reserve (disk.reserve.bytes)"
                .formatted(path, free, megabytes(reserve))
            : "%s has %s left, but the system lets nothing be written: a quota or the number of files may be exhausted"
                .formatted(path, free);
    return reason
        + ". Records are refused until there is room: delete topics or records, shorten retention.ms"
        + " or retention.bytes, or enlarge the disk";
  }

  private static String megabytes(long bytes) {
    return bytes / MEGABYTE + " MB";
  }
}
