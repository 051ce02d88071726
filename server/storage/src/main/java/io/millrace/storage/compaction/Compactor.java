package io.millrace.storage.compaction;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.LogRetention;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentAges;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of a directory in the background, one at a time, largest dirty part first.
/// Logs that have exceeded an age limit come before all others.
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final Duration MAX_SLEEP = Duration.ofMillis(100);

  /// The number of bytes read between two checks whether to pause or stop.
  private static final int BYTES_PER_CHECK = 64 << 10;

  /// How long the compactor works before it pauses.
  private static final long WORK_NANOS = 2_000_000;

  /// The length of a pause, as a multiple of the time worked.
  private static final int REST_FACTOR = 2;

  /// The backoff for a log that cannot be compacted now. A log with a damaged batch is repaired
  /// meanwhile.
  private static final Duration REST = Duration.ofMinutes(1);

  /// The urgency of a log that has exceeded an age limit. Other logs use their dirty ratio.
  private static final double OVERDUE = 2;

  /// The urgency of a log that only needs some [SegmentAges] read.
  private static final double UNREAD = 0;

  private static final double NOT_DUE = -1;

  private final LogHome home;
  private final Clock clock;
  private final Supplier<List<PartitionLog>> logs;
  private final StopSignal stop;
  private volatile boolean isSuspended;
  private final KeyHash hash;

  /// The logs that cannot be compacted, and when they are retried.
  private final Map<PartitionLog, Deadline> backoffUntil = new HashMap<>();

  private volatile @Nullable CompactionOptions options;

  /// Written by the compactor's own task only.
  private volatile DirectoryWork work = DirectoryWork.NONE;

  private Tasks.@Nullable Task task;

  public Compactor(LogHome home, Supplier<List<PartitionLog>> logs) {
    this.home = home;
    this.clock = home.host().clock();
    this.logs = logs;
    this.stop = new StopSignal(clock);
    this.hash = KeyHash.random(home.host().entropy());
  }

  /// Starts compacting, or applies new options.
  public void configure(CompactionOptions newOptions) {
    boolean isFirst = options == null;
    options = newOptions;
    if (isFirst) {
      task = home.host().tasks().startDedicated("log-compactor", () -> run(newOptions));
    }
  }

  /// Compacts nothing more until the next start.
  public void suspend() {
    isSuspended = true;
  }

  public DirectoryWork work() {
    return work;
  }

  public void stop() throws IOException {
    stop.give();
    if (task != null) {
      task.joinOnClose();
    }
  }

  private void run(CompactionOptions first) throws InterruptedException {
    CompactionOptions current = first;
    while (!stop.await(current.pause())) {
      CompactionOptions changed = options;
      current = changed == null ? current : changed;
      try {
        while (current.isEnabled() && !isSuspended && !stop.isGiven() && runRound(current)) {
          // There may be more to compact.
        }
      } catch (LogDirectoryFailedException e) {
        return;
      }
    }
  }

  /// A log that has work, and how urgent that is.
  private record Due(PartitionLog log, double urgency) {}

  /// Compacts the logs that are due, most urgent first. Stops after one pause interval, so that a
  /// log that reaches an age limit meanwhile need not wait for all others. Returns false if no log
  /// is due.
  private boolean runRound(CompactionOptions current)
      throws LogDirectoryFailedException, InterruptedException {
    home.failure().throwIfHappened();
    List<PartitionLog> all = logs.get();
    if (!backoffUntil.isEmpty()) {
      backoffUntil.keySet().retainAll(new HashSet<>(all));
    }
    List<Due> due = new ArrayList<>();
    long nowMs = clock.wallMs();
    for (PartitionLog log : all) {
      if (log.config().retention().isCompacting() && isPastBackoff(log)) {
        double urgency = sealedPart(log, nowMs).map(part -> urgency(part, nowMs)).orElse(NOT_DUE);
        if (urgency > NOT_DUE) {
          due.add(new Due(log, urgency));
        }
      }
    }
    due.sort(Comparator.comparingDouble(Due::urgency).reversed());
    Deadline end = clock.deadlineIn(current.pause());
    for (Due each : due) {
      if (!workOn(each.log(), current) || stop.isGiven()) {
        return false;
      }
      if (clock.isPast(end)) {
        break;
      }
    }
    return !due.isEmpty();
  }

  private static double urgency(DirtyPart part, long nowMs) {
    if (part.isOverdue(nowMs) || part.expired(nowMs).isPresent()) {
      return OVERDUE;
    }
    if (part.isDue(nowMs)) {
      return part.ratio();
    }
    return part.unread().isEmpty() ? NOT_DUE : UNREAD;
  }

  private boolean isPastBackoff(PartitionLog log) {
    Deadline until = backoffUntil.get(log);
    return until == null || clock.isPast(until);
  }

  /// Returns the compactable part of a log, after rolling its active segment if that is due.
  private Optional<DirtyPart> sealedPart(PartitionLog log, long nowMs)
      throws LogDirectoryFailedException {
    // Read first: if the log is truncated or repaired after this, the values below are stale.
    int revision = log.reshaping().revision();
    long from = log.reshaping().compactedTo();
    try {
      if (log.reshaping()
          .times()
          .update(from, nowMs, log.config().compaction().deleteRetentionMs())) {
        log.reshaping().writeTimes();
      }
      Segment active = log.view().segments().active();
      if (DirtyPart.isWorthRolling(log, from)
          || LogRetention.isLagging(active, log.config(), nowMs)) {
        log.reshaping().roll(nowMs);
      }
    } catch (IOException e) {
      home.failure().throwIfHappened();
      return Optional.empty(); // closed meanwhile
    }
    return log.isOffline() ? Optional.empty() : DirtyPart.sealed(log, revision, from, nowMs);
  }

  /// Returns false if the directory is being closed.
  private boolean workOn(PartitionLog log, CompactionOptions current)
      throws LogDirectoryFailedException, InterruptedException {
    long nowMs = clock.wallMs();
    DirtyPart part = sealedPart(log, nowMs).orElse(null);
    if (part == null || !log.config().retention().isCompacting()) {
      return true;
    }
    Compaction.Pace pace = pace(log, current.bytesPerSecond());
    try {
      Optional<DirtyPart> due = part.isDue(nowMs) ? Optional.of(part) : part.expired(nowMs);
      if (due.isPresent()) {
        compact(due.get(), current, pace);
      } else {
        readAges(part, clock.deadlineIn(current.pause()), pace);
      }
      return true;
    } catch (StoppedException e) {
      return false;
    } catch (OffsetOutOfRangeException e) {
      return true; // Retention has deleted the first segment meanwhile. The next round retries.
    } catch (DamagedBatchException e) {
      backoffUntil.put(log, clock.deadlineIn(REST));
      home.damages().add(log.partition(), e.segmentOffset());
      return true;
    } catch (InvalidBatchException e) {
      backoffUntil.put(log, Deadline.NEVER);
      LOG.error(
          "{} is not compacted any more, because a batch cannot be read: {}", log, e.getMessage());
      return true;
    } catch (IOException e) {
      home.failure().throwIfHappened();
      if (!log.isOffline()) {
        // The other logs need not wait for this one. They may be smaller, and free space.
        backoffUntil.put(log, clock.deadlineIn(REST));
        LOG.warn("compaction of {} is postponed: {}", log, e.toString());
      }
      return true;
    }
  }

  private void compact(DirtyPart dirty, CompactionOptions current, Compaction.Pace pace)
      throws IOException, InterruptedException {
    PartitionLog log = dirty.log();
    Compaction.Result result = Compaction.run(dirty, hash, current.keyBytes(), clock, pace);
    log.reshaping().noteCompacted(result.compactedTo(), dirty.revision());
    LOG.debug(
        "compacted {} up to offset {}: {} bytes instead of {}",
        log.partition(),
        result.compactedTo(),
        result.bytesAfter(),
        result.bytesBefore());
    work = work.plus(DirectoryWork.compacted(result.bytesBefore(), result.bytesAfter()));
  }

  private void readAges(DirtyPart part, Deadline end, Compaction.Pace pace)
      throws IOException, InterruptedException {
    for (Segment segment : part.unread()) {
      AgeScan.of(segment, part.lastOffset(), pace);
      if (clock.isPast(end)) {
        return;
      }
    }
  }

  /// Aborts a compaction, because the directory is being closed.
  private static final class StoppedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /// Enforces the configured rate, and works only a third of the time, a few milliseconds at once:
  /// producers need the CPU too.
  private Compaction.Pace pace(PartitionLog log, double bytesPerSecond) {
    long begin = clock.nanos();
    long[] total = {0};
    long[] looked = {0};
    long[] resumed = {begin};
    return bytes -> {
      total[0] += bytes;
      if (total[0] - looked[0] < BYTES_PER_CHECK) {
        return;
      }
      looked[0] = total[0];
      long now = clock.nanos();
      long worked = now - resumed[0];
      Deadline due = Deadline.after(begin, nanosFor(total[0], bytesPerSecond));
      if (worked >= WORK_NANOS) {
        due =
            later(
                due,
                Deadline.after(
                    now, Duration.ofNanos(Math.min(REST_FACTOR * worked, MAX_SLEEP.toNanos()))));
      }
      sleepUntil(due, log);
      if (worked >= WORK_NANOS) {
        resumed[0] = clock.nanos();
      }
    };
  }

  /// Ends early if another task waits for this rewrite, because it may be applying metadata.
  private void sleepUntil(Deadline due, PartitionLog log)
      throws StoppedException, InterruptedException {
    while (!stop.isGiven()) {
      if (clock.isPast(due) || log.reshaping().rewriting().hasQueuedThreads()) {
        return;
      }
      var _ = stop.await(due.earlier(clock.deadlineIn(MAX_SLEEP)));
    }
    throw new StoppedException();
  }

  private static Deadline later(Deadline one, Deadline other) {
    return one.earlier(other).equals(one) ? other : one;
  }

  private static Duration nanosFor(long bytes, double bytesPerSecond) {
    return bytesPerSecond > 0
        ? Duration.ofNanos((long) (bytes / bytesPerSecond * 1e9))
        : Duration.ZERO;
  }
}
