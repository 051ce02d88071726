package io.millrace.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.CompactionTimes;
import io.millrace.storage.checkpoint.PurgedOffset;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the set of segments of a log: deletes old ones, rolls new ones, and truncates the log.
/// Only one task at a time does so.
public final class LogReshaping {
  private static final Logger LOG = LoggerFactory.getLogger(LogReshaping.class);

  private static final long UNKNOWN = -1;

  private final LogHome home;
  private final TopicPartition partition;
  private final Path path;
  private final GuardedState guarded;
  private final LookUps lookUps;
  private final LogDamage damage;
  private final StartSnapshot startSnapshot;
  private final PurgedOffset purged;
  private final CompactionTimes times;
  private final CompactionHolds holds = new CompactionHolds();

  private final ReentrantLock rewriting = new ReentrantLock();

  /// Taken before all other locks, except [#rewriting].
  private final ReentrantLock lock = new ReentrantLock();

  /// See [CompactedOffset]; [#UNKNOWN] until first requested.
  @GuardedBy("lock")
  private long compactedTo = UNKNOWN;

  /// Incremented whenever the log may have gained uncompacted records below that offset.
  @GuardedBy("lock")
  private int revision;

  LogReshaping(
      LogHome home,
      TopicPartition partition,
      Path path,
      GuardedState guarded,
      LookUps lookUps,
      LogDamage damage) {
    this.damage = damage;
    this.home = home;
    this.partition = partition;
    this.path = path;
    this.guarded = guarded;
    this.lookUps = lookUps;
    this.purged = new PurgedOffset(home.host().disk(), path);
    this.times = new CompactionTimes(home.host().disk(), path);
    this.startSnapshot = new StartSnapshot(home, partition, path, guarded);
  }

  /// The lock to hold while replacing segments of the log, as a [SegmentSwap] does.
  ReentrantLock lock() {
    return lock;
  }

  /// The lock to hold from the creation of a replacement segment until it is swapped or discarded.
  /// A compaction and a repair would otherwise delete each other's files, which have the same
  /// names. The holder gives up if the log is closed.
  public ReentrantLock rewriting() {
    return rewriting;
  }

  /// Waits until no compaction or repair uses the path of a closed log. The next log of the
  /// partition has the same path.
  @SuppressWarnings("LockNotBeforeTry") // nothing happens in between
  public void awaitRewrite() {
    rewriting.lock();
    rewriting.unlock();
  }

  /// Deletes the segments that have outlived their retention. Returns how many.
  public int deleteExpired(long nowMs) throws IOException {
    lock.lock();
    try {
      int count = guarded.ifOpen(state -> LogRetention.run(state, home, nowMs)).orElse(0);
      if (count > 0) {
        home.checkpoints().noteChanged();
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  /// Deletes the segments of a tiered partition that have outlived their local retention, and end
  /// at or below `bound`.
  public void deleteUploaded(LogConfig.Retention local, long bound, long nowMs) throws IOException {
    deleteUploaded(local, bound, nowMs, _ -> {});
  }

  /// Runs before the segments below `end` are deleted. An exception keeps them.
  public interface BeforeDeletion {
    void run(long end) throws IOException;
  }

  /// The same, with a last look at the segments.
  public void deleteUploaded(
      LogConfig.Retention local, long bound, long nowMs, BeforeDeletion before) throws IOException {
    int planned;
    long start;
    lock.lock();
    try {
      planned = revision;
      start =
          guarded
              .ifOpen(state -> LogRetention.uploadedEnd(state, home, local, bound, nowMs))
              .orElse(-1L);
    } finally {
      lock.unlock();
    }
    if (start > guarded.ask(state -> state.segments().first().baseOffset())) {
      Optional<ByteBuffer> snapshot = startSnapshot.prepare(start);
      before.run(start);
      deleteBelow(start, snapshot, planned);
    }
  }

  private void deleteBelow(long start, Optional<ByteBuffer> snapshot, int planned)
      throws IOException {
    lock.lock();
    try {
      if (revision == planned) {
        var _ =
            guarded.ifOpen(
                state -> {
                  if (snapshot.isPresent()) {
                    long freedBytes = state.segments().first().sizeInBytes();
                    startSnapshot.write(start, snapshot.get(), freedBytes);
                  }
                  LogRetention.deleteBelow(state, home, start);
                  startSnapshot.removeBelow(start);
                  return true;
                });
        home.checkpoints().noteChanged();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns a snapshot of the producers as of an offset of the local log; empty if there are none.
  public Optional<ByteBuffer> producersAt(long offset) throws IOException {
    return startSnapshot.producersAt(offset);
  }

  /// Returns a snapshot of the most recent producers, with their remembered batches below `offset`;
  /// empty if there are none. Does not use the disk.
  public Optional<ByteBuffer> producersBelow(long offset, int maxCount) {
    return startSnapshot.producersBelow(offset, maxCount);
  }

  /// Like [#producersAt], even if all producers have expired since.
  public ProducerStates replayProducersTo(long offset) throws IOException {
    return startSnapshot.replayTo(offset);
  }

  /// Deletes the first segment before it expires, if that is `first` and its topic allows it.
  public boolean deleteEarly(Segment first) throws IOException {
    lock.lock();
    try {
      boolean isDeleted =
          guarded.ifOpen(state -> LogRetention.deleteEarly(state, home, first)).orElse(false);
      if (isDeleted) {
        home.checkpoints().noteChanged();
      }
      return isDeleted;
    } finally {
      lock.unlock();
    }
  }

  /// Rolls the active segment, so that it can be compacted.
  public void roll(long nowMs) throws IOException {
    guarded.write(
        state -> {
          LogRetention.rollToShrink(state, home, nowMs);
          return state;
        });
  }

  /// Like [#roll], but also beyond the budget for segments, because consumers wait for a repair.
  public void rollForRepair(long nowMs) throws IOException {
    guarded.write(
        state -> {
          LogRetention.rollBeyondBudget(state, home, nowMs);
          return state;
        });
  }

  public CompactionHolds holds() {
    return holds;
  }

  public PurgedOffset purged() {
    return purged;
  }

  public CompactionTimes times() {
    return times;
  }

  /// Writes the [#times], unless the directory may belong to another log by now.
  public void writeTimes() throws IOException {
    var _ =
        guarded.ifOpen(
            _ -> {
              times.write();
              return true;
            });
  }

  /// The offset up to which the log is compacted.
  public long compactedTo() {
    lock.lock();
    try {
      if (compactedTo == UNKNOWN) {
        compactedTo = CompactedOffset.read(home.host().disk(), path);
      }
      return compactedTo;
    } finally {
      lock.unlock();
    }
  }

  /// Read this before a compaction, and pass it to [#noteCompacted].
  public int revision() {
    lock.lock();
    try {
      return revision;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that the log is compacted up to `offset`. Does nothing if it was closed, or if it was
  /// truncated or received records from another replica since revision `compacted`.
  public void noteCompacted(long offset, int compacted) throws IOException {
    lock.lock();
    try {
      if (revision != compacted) {
        return;
      }
      // The log's lock ensures that its directory does not belong to another log yet.
      boolean isNoted =
          guarded
              .ifOpen(
                  state -> {
                    write(offset);
                    return true;
                  })
              .orElse(false);
      compactedTo = isNoted ? offset : compactedTo;
    } finally {
      lock.unlock();
    }
  }

  /// Marks the whole log as dirty. Call before records from another replica replace damaged ones:
  /// that replica may have old values that were compacted away here. Becomes durable with the next
  /// force of the directory.
  public void forgetCompacted() throws IOException {
    lock.lock();
    try {
      revision++;
      compactedTo = 0;
      CompactedOffset.forget(home.host().disk(), path);
    } finally {
      lock.unlock();
    }
  }

  private void write(long offset) throws IOException {
    try {
      CompactedOffset.write(home.host().disk(), path, offset);
    } catch (DiskFullException e) {
      LOG.debug("no space to store the compacted offset of {}: the next start reads more", path, e);
    }
  }

  /// Keeps the segments with records below `offset` beside the log ([TruncatedRecords]). Returns
  /// their directory; empty if there are none.
  public Optional<Path> keepBelow(long offset) throws IOException {
    lock.lock();
    try {
      List<Segment> below =
          guarded.write(LogState::segments).toList().stream()
              .filter(segment -> segment.baseOffset() < offset && segment.sizeInBytes() > 0)
              .toList();
      return below.isEmpty()
          ? Optional.empty()
          : Optional.of(home.truncated().keepWhole(partition, below));
    } finally {
      lock.unlock();
    }
  }

  /// The same for the segments with offsets in `ranges`.
  public Optional<Path> keepSegmentsWith(List<OffsetRange> ranges) throws IOException {
    lock.lock();
    try {
      List<Segment> found =
          guarded.write(LogState::segments).toList().stream()
              .filter(
                  segment ->
                      ranges.stream()
                          .anyMatch(
                              each ->
                                  segment.baseOffset() < each.to()
                                      && each.from() < segment.nextOffset(segment.end())))
              .toList();
      return found.isEmpty()
          ? Optional.empty()
          : Optional.of(home.truncated().keepWhole(partition, found));
    } finally {
      lock.unlock();
    }
  }

  /// The same for the segments that begin after `offset`, if the disk has room for them twice more.
  public Optional<Path> keepFromIfRoom(long offset) throws IOException {
    lock.lock();
    try {
      List<Segment> later =
          guarded.write(LogState::segments).toList().stream()
              .filter(segment -> segment.baseOffset() > offset && segment.sizeInBytes() > 0)
              .toList();
      long bytes = later.stream().mapToLong(Segment::sizeInBytes).sum();
      return later.isEmpty() || !home.truncated().tryReserve(partition, bytes)
          ? Optional.empty()
          : Optional.of(home.truncated().keepWhole(partition, later));
    } catch (DiskFullException e) {
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /// See [PartitionLog#keepAside].
  Optional<Path> keepAside(long offset) throws IOException {
    return keepFrom(offset, Long.MAX_VALUE);
  }

  /// The same for a log that is not written again. Metadata changes wait for this, so a long end is
  /// kept as hard links of its whole segments.
  public Optional<Path> keepBeforeDeletion(long offset) throws IOException {
    return keepFrom(offset, /* maxCopyBytes= */ 1 << 20);
  }

  private Optional<Path> keepFrom(long offset, long maxCopyBytes) throws IOException {
    lock.lock();
    try {
      LogSegments segments = guarded.write(LogState::segments);
      int index = offset <= segments.first().baseOffset() ? 0 : segments.indexOf(offset);
      Segment first = segments.get(index);
      int position = offset <= first.baseOffset() ? 0 : lookUps.positionOf(first, offset);
      List<Segment> end = segments.subList(index, segments.count());
      return end.stream().mapToLong(Segment::sizeInBytes).sum() - position > maxCopyBytes
          ? Optional.of(home.truncated().keepWhole(partition, end))
          : home.truncated().keep(partition, offset, end, position);
    } catch (DamagedBatchException e) {
      home.damages().add(partition, e.segmentOffset());
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /// Removes the batch that holds `offset` and all after it, durably. With `isReset` it removes all
  /// batches, and the log then starts and ends at `offset`.
  void truncate(long offset, boolean isReset, Optional<ByteBuffer> producers) throws IOException {
    lock.lock();
    try {
      // 0 may mean an unreadable file, whose offset may be above the truncation point: drop it.
      boolean staysCompacted = !isReset && compactedTo() > 0 && compactedTo() <= offset;
      compactedTo = staysCompacted ? compactedTo : 0;
      revision++;
      var cut = new LogTruncation.Cut(offset, isReset, staysCompacted, producers);
      guarded.write(state -> LogTruncation.run(home, path, state, cut, lookUps)).end();
    } catch (DamagedBatchException e) {
      home.damages().add(partition, e.segmentOffset());
      throw e;
    } finally {
      lock.unlock();
    }
    // After a reset, earlier offsets are missing because the source has deleted them.
    damage.unlistFrom(isReset ? 0 : offset);
  }
}
