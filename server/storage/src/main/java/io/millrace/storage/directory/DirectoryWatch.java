package io.millrace.storage.directory;

import io.millrace.host.DiskFullException;
import io.millrace.host.Tasks;
import io.millrace.storage.file.WatchedDisk;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.health.DirectoryState;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects whether a log directory hangs or is short of space, and keeps its [DirectoryStamp] up to
/// date. [#tick] never touches the disk: the stamp is written on a separate task.
///
/// One slow call does not prove a hanging disk, since forcing or deleting a large segment may take
/// many seconds. So after a slow call the stamp is written as a probe. The disk counts as hanging
/// if that small write does not finish either, or if a call takes [#PATIENCE] times the timeout.
final class DirectoryWatch {
  static final Duration TICK = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatch.class);
  static final int PATIENCE = 6;
  private static final int TICKS_BETWEEN_WRITES = 2;

  /// Early retention rejects producers only briefly, which is no reason to move a leader.
  private static final int TICKS_UNTIL_SHORT = 4;

  private final LogHome home;
  private final Path path;
  private final JournalPlace journal;
  private final WatchedDisk disk;
  private final DirectoryStamp stamp;
  private final Duration timeout;
  private final int timeoutTicks;

  /// The most recently started stamp write.
  private Tasks.@Nullable Task write;

  private int ticksSinceWrite = TICKS_BETWEEN_WRITES;
  private volatile boolean isStuck;
  private int ticksShort;
  private long stampedChanges;
  private long reportedStamp;

  DirectoryWatch(
      LogHome home,
      JournalPlace journal,
      WatchedDisk disk,
      DirectoryStamp stamp,
      Duration timeout) {
    this.home = home;
    this.path = journal.logDirectory();
    this.journal = journal;
    this.disk = disk;
    this.stamp = stamp;
    this.timeout = timeout;
    this.timeoutTicks = Math.clamp(timeout.dividedBy(TICK), 2, Integer.MAX_VALUE / PATIENCE);
    this.reportedStamp = stamp.get();
  }

  /// Returns whether the state or the stamp has changed.
  ///
  /// @param metadataOffset the new stamp if the directory has changed
  /// @param recorded the directory's stamp in the metadata; negative if unknown
  boolean tick(long metadataOffset, long recorded) {
    int oldest = age();
    ticksSinceWrite = Math.min(ticksSinceWrite + 1, timeoutTicks + TICKS_BETWEEN_WRITES);
    if (home.failure().hasHappened()) {
      return enter(DirectoryState.HEALTHY);
    }
    boolean isWriting = write != null && !write.isDone();
    boolean hasNewState = enter(judge(isWriting, oldest));
    long changes = home.checkpoints().changes();
    boolean isStale = changes != stampedChanges && metadataOffset > stamp.get();
    if (!isWriting
        && ticksSinceWrite >= TICKS_BETWEEN_WRITES
        && (isStale || oldest > 0 || recorded > stamp.recorded())) {
      stampedChanges = isStale ? changes : stampedChanges;
      ticksSinceWrite = 0;
      long next = isStale ? metadataOffset : DirectoryStamp.NONE;
      write =
          home.host()
              .tasks()
              .startDedicated(
                  "log-stamp",
                  () -> {
                    setStamp(old -> Math.max(old, next), old -> Math.max(old, recorded));
                    if (oldest > 0 && journal.isApart()) {
                      journal.probe(disk);
                    }
                  });
    }
    long before = reportedStamp;
    reportedStamp = stamp.get();
    return hasNewState || reportedStamp != before;
  }

  /// Counts a tick for the pending calls. Returns the age of the oldest.
  int age() {
    disk.forces().tick();
    disk.others().tick();
    int oldest = Math.max(disk.forces().oldestAge(), disk.others().oldestAge());
    isStuck = oldest >= PATIENCE * timeoutTicks;
    return oldest;
  }

  /// Whether a call has been pending for so long that it alone proves a hanging disk.
  boolean isStuck() {
    return isStuck;
  }

  private DirectoryState judge(boolean isWriting, int oldest) {
    boolean hangs =
        (isWriting && ticksSinceWrite >= timeoutTicks)
            || isStuck
            || (home.health().state().hangs() && oldest >= timeoutTicks);
    if (hangs) {
      // No shared work begins once the hang is known, so what is left of it is stuck.
      boolean blocksOthers = home.health().state().hangs() && home.health().hasSharedWork();
      return blocksOthers || disk.others().oldestAge() >= timeoutTicks / 2
          ? DirectoryState.IO_HANGS
          : DirectoryState.FSYNC_HANGS;
    }
    DirectoryState space = home.reserve().state();
    ticksShort = space == DirectoryState.HEALTHY ? 0 : Math.min(ticksShort + 1, TICKS_UNTIL_SHORT);
    return ticksShort < TICKS_UNTIL_SHORT ? DirectoryState.HEALTHY : space;
  }

  /// [DiskReserve] logs the lack of space.
  private boolean enter(DirectoryState next) {
    DirectoryState before = home.health().state();
    home.health().enter(next);
    if (next.hangs() && !before.hangs()) {
      LOG.error(
          "Log directory {} {}: no response for {} ms (disk.stall.timeout.ms). Other replicas take"
              + " over its partitions, and records for the rest are refused. Check the disk",
          journal.describe(),
          next.description(),
          timeout.toMillis());
    } else if (before.hangs() && !next.hangs() && !home.failure().hasHappened()) {
      LOG.info("The disk of log directory {} responds again", path);
    }
    return next != before;
  }

  /// The number of tasks that have been waiting for the disk for a tick or longer.
  int blockedTasks() {
    return disk.others().slowCount();
  }

  void stampSoon() {
    home.checkpoints().requireStamp();
  }

  /// Writes the stamp on the calling task. If the disk is full, the old stamp stays.
  void setStamp(LongUnaryOperator change, LongUnaryOperator recordedChange) {
    try {
      home.failure().throwIfHappened();
      stamp.write(change, recordedChange);
    } catch (DiskFullException e) {
      LOG.debug("no space for the stamp of {}", path, e);
    } catch (IOException e) {
      home.failure().happen(e);
    }
  }

  /// Waits for the last write. Called after the last [#tick].
  void close() throws IOException {
    if (write != null) {
      write.joinOnClose();
    }
  }
}
