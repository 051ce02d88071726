package io.millrace.tiering.upload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.extent.Holes;
import io.millrace.tiering.read.Seeding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds records that were lost before their upload, and that a local log has again. A leader
/// uploads them, and local retention waits for that on every replica.
final class HoleFills {
  private static final Logger LOG = LoggerFactory.getLogger(HoleFills.class);

  /// The leader may never get a follower's records. Local retention then sets them aside. The limit
  /// allows for a retry of a failed rewrite.
  private static final Duration HOLD_LIMIT = Duration.ofMinutes(12);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<PartitionLog, State> states = new WeakHashMap<>();

  private static final class State {
    /// The holes for which the log has nothing more.
    volatile List<OffsetRange> examined = List.of();

    volatile List<OffsetRange> planned = List.of();
    volatile Hold hold = new Hold(-1, Deadline.NEVER);
  }

  private record Hold(long offset, Deadline end) {}

  HoleFills(Clock clock) {
    this.clock = clock;
  }

  /// The offsets in the holes of an extent that the log may have. A compacted log replaces its
  /// extents as a whole instead.
  static List<OffsetRange> localHoles(PartitionLog log, PartitionArchive archive, Extent extent) {
    if (extent.holes().isEmpty() || extent.isSkipped() || log.mayBeCompacted()) {
      return List.of();
    }
    long start = Math.max(archive.start(), log.logStartOffset());
    return LostOffsets.without(
        extent.holes().stream()
            .map(Holes::rangeOf)
            .map(hole -> hole.within(start, log.logEndOffset()))
            .toList(),
        log.damage().lostOffsetsForFollower());
  }

  /// The next job of a leader.
  Optional<Job> next(PartitionLog log, PartitionArchive archive, Predicate<Extent> isLost) {
    for (Extent each : archive.extents()) {
      List<OffsetRange> holes = pending(log, archive, each);
      if (holes.isEmpty() || isLost.test(each) || !Seeding.isIn(log, each)) {
        continue;
      }
      try {
        stateOf(log).planned = holes;
        if (!new HoleBatches(log, holes).isEmpty()) {
          long from = Math.max(archive.start(), each.baseOffset());
          return Optional.of(new Job(Job.Source.FILL, from, each.endOffset(), each.bytes()));
        }
        noteDone(log);
      } catch (IOException e) {
        LOG.warn(
            "Cannot read the offsets {} of {} for the store: {}. Retrying",
            holes,
            log.partition(),
            e.getMessage());
      }
    }
    return Optional.empty();
  }

  /// Notes that the last job of [#next] is committed.
  void noteDone(PartitionLog log) {
    State state = stateOf(log);
    state.examined =
        LostOffsets.merged(Stream.concat(state.examined.stream(), state.planned.stream()).toList());
  }

  /// The first offset that has to stay on the disk for now.
  long heldFrom(PartitionLog log, PartitionArchive archive) {
    List<Extent> extents = archive.extents();
    for (Extent each : extents.subList(archive.indexOf(log.logStartOffset()), extents.size())) {
      List<OffsetRange> holes = pending(log, archive, each);
      if (!holes.isEmpty()) {
        State state = stateOf(log);
        long from = holes.getFirst().from();
        if (state.hold.offset != from) {
          state.hold = new Hold(from, clock.deadlineIn(HOLD_LIMIT));
        }
        return clock.isPast(state.hold.end) ? Long.MAX_VALUE : from;
      }
    }
    return Long.MAX_VALUE;
  }

  private List<OffsetRange> pending(PartitionLog log, PartitionArchive archive, Extent extent) {
    List<OffsetRange> holes = localHoles(log, archive, extent);
    return holes.isEmpty() ? holes : LostOffsets.without(holes, stateOf(log).examined);
  }

  private State stateOf(PartitionLog log) {
    lock.lock();
    try {
      return states.computeIfAbsent(log, _ -> new State());
    } finally {
      lock.unlock();
    }
  }
}
