package io.millrace.storage.repair;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.ShortageException;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all durable data of a directory in the background, slowly and round after round, and
/// checks the checksums of its batches. So damage is found while other replicas still have the
/// records, and not only when a reader asks for them.
///
/// It bypasses the page cache, where the data would look intact even after the disk has lost it.
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /// The number of bytes read between two pauses, unless a batch is larger.
  private static final int PIECE_BYTES = 256 << 10;

  /// How often to check whether a round is due or the options have changed.
  private static final Duration TICK = Duration.ofMinutes(1);

  private final LogHome home;
  private final Clock clock;
  private final Disk disk;
  private final Path path;
  private final Supplier<List<PartitionLog>> logs;
  private final StopSignal stop;
  private Tasks.@Nullable Task task;
  private volatile ScrubOptions options = new ScrubOptions(0, Duration.ZERO);

  /// The time at which the rate limit allows the next read.
  private Deadline paid;

  /// When the progress is written next.
  private Deadline writeDue;

  /// Written by the scrubber's own task only.
  private volatile DirectoryWork work = DirectoryWork.NONE;

  public Scrubber(LogHome home, Path path, Supplier<List<PartitionLog>> logs) {
    this.home = home;
    this.clock = home.host().clock();
    this.disk = home.host().disk();
    this.path = path;
    this.logs = logs;
    this.stop = new StopSignal(clock);
    this.paid = clock.deadlineIn(Duration.ZERO);
    this.writeDue = paid;
  }

  /// Starts scrubbing, or applies new options. Called by one task.
  public void configure(ScrubOptions newOptions) {
    options = newOptions;
    if (task == null && newOptions.bytesPerSecond() > 0) {
      task = home.host().tasks().startDedicated("log-scrubber", this::run);
    }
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

  private void run() throws InterruptedException {
    // After a start there is more urgent work, and not all logs are open.
    stop.await(TICK);
    try {
      ScrubProgress progress =
          ScrubProgress.read(disk, path).orElseGet(() -> ScrubProgress.begin(clock.wallMs()));
      while (!stop.isGiven() && !home.failure().hasHappened()) {
        if (options.bytesPerSecond() <= 0) {
          stop.await(TICK);
        } else if (!progress.isDone()) {
          progress = round(progress);
          save(progress);
        } else if (!stop.await(untilNext(progress))) {
          progress = untilNext(progress).isZero() ? ScrubProgress.begin(clock.wallMs()) : progress;
        }
      }
    } catch (IOException e) {
      // The directory is about to fail by itself.
      LOG.warn("{}: background data checks are stopped until restart: {}", path, e.toString());
    }
  }

  /// The file only spares a repetition after a restart, so checks continue without it.
  private void save(ScrubProgress progress) throws IOException {
    try {
      progress.write(disk, path);
    } catch (DiskFullException | ShortageException e) {
      LOG.info("{}: the progress of data checks is not saved for now: {}", path, e.toString());
    }
  }

  /// Returns how long to wait. Zero if the next round is due, or the clock was set back.
  private Duration untilNext(ScrubProgress progress) {
    long age = clock.wallMs() - progress.startedMs();
    long left = age < 0 ? 0 : options.interval().toMillis() - age;
    return Duration.ofMillis(Math.clamp(left, 0, TICK.toMillis()));
  }

  /// Reads the rest of a round. Returns the progress, which is incomplete if the directory is
  /// closed or the scrubber is turned off.
  private ScrubProgress round(ScrubProgress begin) throws IOException, InterruptedException {
    ScrubProgress progress = begin;
    List<PartitionLog> all = logs.get();
    if (all.isEmpty()) {
      stop.await(TICK);
      return begin;
    }
    for (PartitionLog log : all) {
      for (Segment segment : log.view().segments()) {
        if (segment.nextOffset(segment.end()) <= progress.nextOffset(log.partition())) {
          continue;
        }
        if (!check(log, segment)) {
          return progress;
        }
        progress = progress.at(log.partition(), segment.nextOffset(segment.end()));
        if (clock.isPast(writeDue)) {
          writeDue = clock.deadlineIn(TICK);
          save(progress);
        }
      }
    }
    return progress.done();
  }

  /// Reads the durable part of a segment, and reports it if something is wrong. Returns false if
  /// the scrubber is to pause.
  private boolean check(PartitionLog log, Segment segment) throws InterruptedException {
    int truncations = log.truncations();
    FlushPoint flushed = log.view().flushPoint();
    int size =
        segment == flushed.segment()
            ? flushed.position()
            : segment.baseOffset() < flushed.segment().baseOffset() ? segment.sizeInBytes() : 0;
    size = Math.min(size, segment.file().writtenEnd());
    if (size == 0) {
      return true;
    }
    try (Disk.File file = disk.openUncached(segment.file().path())) {
      SegmentScanner scanner =
          new SegmentScanner(file, size)
              .within(log.view().epochs(), segment.nextOffset(segment.end()));
      Piece piece = new Piece(segment.baseOffset());
      while (piece.end < size) {
        int begin = piece.end;
        piece.isFull = false;
        int end = scanner.scan(begin, size, piece.nextOffset, true, piece);
        if (end < size && !piece.isFull) {
          // After a deletion or a truncation, other records may be under the same path.
          if (!logs.get().contains(log) || log.truncations() != truncations) {
            return true;
          }
          LOG.error(
              "{} of {} is damaged on the disk after offset {}",
              segment,
              log.partition(),
              piece.nextOffset - 1);
          home.damages().add(log.partition(), piece.nextOffset);
          return true;
        }
        work = work.plus(DirectoryWork.checked(piece.end - begin));
        if (!throttle(piece.end - begin)) {
          return false;
        }
      }
    } catch (IOException e) {
      // The segment may have been deleted meanwhile; the repair will notice that.
      home.damages().add(log.partition(), segment.baseOffset());
    }
    return true;
  }

  /// Waits as long as the rate limit requires for `bytes`. Returns false if the scrubber is to
  /// pause.
  private boolean throttle(int bytes) throws InterruptedException {
    long rate = options.bytesPerSecond();
    if (rate <= 0) {
      return false;
    }
    long now = clock.nanos();
    long from = paid.hasPassed(now) ? now : paid.atNanos();
    paid = new Deadline(from + bytes * Duration.ofSeconds(1).toNanos() / rate, false);
    return !stop.await(paid);
  }

  /// Counts the batches of a piece.
  private static final class Piece implements SegmentScanner.Visitor {
    private int end;
    private int begin;
    private long nextOffset;
    private boolean isFull;

    Piece(long firstOffset) {
      this.nextOffset = firstOffset;
    }

    @Override
    public boolean batch(ByteBuffer window, int at, int position, int sizeInBytes) {
      end = position + sizeInBytes;
      nextOffset = BatchHeader.lastOffset(window, at) + 1;
      isFull = end - begin >= PIECE_BYTES;
      if (isFull) {
        begin = end;
      }
      return !isFull;
    }
  }
}
