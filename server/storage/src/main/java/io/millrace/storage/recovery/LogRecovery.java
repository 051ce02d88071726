package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DamageMark;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Opens the files of an existing log: immediately if it was closed cleanly, otherwise after
/// checking the data beyond its flushed point. [RecoveryCase] lists the states that it may find.
///
/// One object opens one log. Nothing else uses the directory meanwhile.
public final class LogRecovery {
  /// The recovered log. All of it is on stable storage.
  public record Opened(
      List<Segment> segments,
      long logStartOffset,
      long endOffset,
      LeaderEpochs epochs,
      ProducerStates producers,
      long snapshotOffset,
      Findings findings) {
    public Opened {
      long previous = -1;
      for (Segment segment : segments) {
        if (segment.baseOffset() <= previous) {
          throw new IllegalStateException(
              "recovered segment " + segment.baseOffset() + " follows segment " + previous);
        }
        previous = segment.baseOffset();
      }
      if (segments.isEmpty()
          || endOffset < previous
          || endOffset < logStartOffset
          || endOffset < snapshotOffset) {
        throw new IllegalStateException(
            "a recovered log ends at offset %d, but starts at %d, with its last segment at %d and a producer snapshot at %d"
                .formatted(endOffset, logStartOffset, previous, snapshotOffset));
      }
    }
  }

  /// The defects that recovery found in the log.
  ///
  /// @param setAside the files that were renamed because they could not be read completely
  /// @param lost the missing offsets, as far as they are known
  public record Findings(
      Set<RecoveryCase> cases, DamageMark damage, List<String> setAside, List<OffsetRange> lost) {
    static final Findings NONE = new Findings(Set.of(), DamageMark.NONE, List.of(), List.of());
  }

  /// The checkpointed state and offsets of a log, known before its directory is read.
  ///
  /// @param state the log in the last checkpoint; null if it is not there
  /// @param startOffset the offset below which the records are deleted
  /// @param reachedOffset without `state`: an offset that the log had reached
  /// @param movedEnd without `state`: the end in the checkpoint of the directory that it came from
  /// @param tail the state of the last segment in `state`
  /// @param hasUntracedDeletions whether first segments in `state` may have been deleted without
  ///   leaving `.deleted` files
  public record Known(
      @Nullable CheckpointedLog state,
      long startOffset,
      long reachedOffset,
      long movedEnd,
      SegmentTails.State tail,
      boolean hasUntracedDeletions) {}

  /// An upper bound on the records appended to a log after its last checkpoint. If the end of a log
  /// is lost, its last offset is unknown, so the next record's offset skips ahead by this much.
  public static final long MAX_SINCE_CHECKPOINT = 10_000_000;

  private final Disk disk;
  private final Path directory;
  private final @Nullable CheckpointedLog state;
  private final Known known;
  private final Deletions.Removal beforeUntraced;
  private final int maxProducers;
  private final long nowMs;
  private final boolean isCommittedUnflushed;
  private final RecoveryFindings findings;
  private final RecoveredEpochs epochs;
  private final RecoveredProducers producers;
  private final RecoveredSegments segments;

  /// Prepares to recover the log in `directory`.
  ///
  /// @param beforeUntraced runs before the last trace of a deleted segment is removed
  public LogRecovery(
      Disk disk,
      Path directory,
      LogConfig config,
      Known known,
      Deletions.Removal beforeUntraced,
      int maxProducers,
      long nowMs)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.state = known.state();
    this.known = known;
    this.beforeUntraced = beforeUntraced;
    this.maxProducers = maxProducers;
    this.nowMs = nowMs;
    this.isCommittedUnflushed = config.flushing().durability() == Durability.REPLICATED;
    this.findings = RecoveryFindings.begin(disk, directory);
    this.epochs = new RecoveredEpochs(state == null ? LeaderEpochs.NONE : state.epochs());
    this.producers = new RecoveredProducers(disk, directory, state, maxProducers, nowMs, findings);
    this.segments =
        new RecoveredSegments(disk, directory, config, known, nowMs, findings, epochs, producers);
  }

  /// Creates a log in an empty directory. It becomes durable with its first flush.
  public static Opened create(Disk disk, Path directory, int maxProducers, long nowMs)
      throws IOException {
    return new Opened(
        List.of(Segment.create(disk, directory, 0, nowMs)),
        0,
        0,
        LeaderEpochs.NONE,
        new ProducerStates(maxProducers),
        -1,
        Findings.NONE);
  }

  public Opened open() throws IOException {
    if (state != null
        && state.isExact()
        && findings.journalLoss().equals(JournalLoss.NONE)
        && hasSizes(state)
        && !hasLaterFiles(state)
        && hasLastIndexes(state)) {
      return openClean(state);
    }
    if (state != null) {
      // An epoch that began at the end, without records, may have been forgotten since. It would
      // hide the epochs of the tail.
      epochs.truncateAt(state.offsets().end());
    }
    LogFiles files = LogFiles.in(disk, directory, beforeUntraced);
    findings.note(files.hadLeftovers(), RecoveryCase.LEFTOVERS_REMOVED);
    findings.note(files.hadSwap(), RecoveryCase.SWAP_SET_ASIDE);
    findings.note(state == null, RecoveryCase.NO_CHECKPOINT);
    findings.note(known.tail() == SegmentTails.State.REPLAYED, RecoveryCase.JOURNAL_REPLAYED);
    if (files.segments().isEmpty()) {
      boolean hadAny =
          nextOffset(files) > known.startOffset()
              || (state == null ? files.highestKnown() > 0 : hadRecords(state));
      findings.noteEndLost(hadAny);
      long next = Math.max(known.startOffset(), nextOffset(files));
      if (hadAny) {
        findings.addDamage(RecoveryCase.ALL_SEGMENTS_MISSING, 0, next);
        findings.addLost(List.of(new OffsetRange(known.startOffset(), next)));
      }
      segments.startAt(next);
      files.removeSnapshotsAbove(-1);
    } else {
      segments.open(files);
      findings.addJournalLoss(segments.endOffset());
      if (known.movedEnd() > segments.endOffset()) {
        findings.addDamage(RecoveryCase.SEGMENT_MISSING, segments.endOffset(), known.movedEnd());
        findings.beginLoss();
      }
      long next = nextOffset(files);
      if (next > segments.endOffset()) {
        findings.reserve(segments.endOffset(), next);
      }
    }
    return finish(files);
  }

  /// The lowest offset that was certainly never assigned, judging by the remaining files.
  private long nextOffset(LogFiles files) throws IOException {
    long reached = Math.max(segments.endOffset(), files.highestKnown());
    reached = Math.max(reached, findings.nextOffset());
    if (state != null) {
      reached = Math.max(reached, Math.max(state.offsets().end(), state.offsets().highWatermark()));
    } else {
      reached = Math.max(reached, Math.max(known.reachedOffset(), known.movedEnd()));
      reached = Math.max(reached, LeaderEpochs.lastStart(disk, directory));
    }
    boolean isExact = state != null && state.isExact();
    return (findings.isEndLost() && !isExact) || hasLostPower()
        ? reached + MAX_SINCE_CHECKPOINT
        : reached;
  }

  /// Whether committed records were only in the page cache. Later ones may have been read, too.
  private boolean hasLostPower() {
    return isCommittedUnflushed
        && state != null
        && !state.isExact()
        && state.offsets().highWatermark() > segments.endOffset();
  }

  /// Whether the log had records. A new log may be in the checkpoint before its first file is on
  /// stable storage.
  private static boolean hadRecords(CheckpointedLog state) {
    return state.offsets().end() > 0
        || state.segments().stream().anyMatch(segment -> segment.sizeInBytes() > 0);
  }

  private boolean hasSizes(CheckpointedLog exact) throws IOException {
    for (SegmentState segment : exact.segments()) {
      Path path = directory.resolve(LogNames.file(segment.baseOffset(), LogNames.LOG));
      try {
        if (disk.size(path) != segment.sizeInBytes()) {
          return false;
        }
      } catch (NoSuchFileException e) {
        return false;
      }
    }
    return !exact.segments().isEmpty();
  }

  /// Whether files are of a later time than the checkpoint, as after a backup was unpacked over
  /// them.
  private boolean hasLaterFiles(CheckpointedLog exact) throws IOException {
    long lastBase = exact.segments().getLast().baseOffset();
    return LogFiles.listed(disk, directory).segments().stream().anyMatch(base -> base > lastBase);
  }

  /// Whether the last segment still has its indexes. When a log is closed, they are written but not
  /// forced, so a power loss after that may have destroyed them.
  private boolean hasLastIndexes(CheckpointedLog exact) throws IOException {
    SegmentState last = exact.segments().getLast();
    Segment segment = Segment.existing(disk, directory, last, exact.offsets().end());
    return IndexCheck.isUsable(disk, segment, last, true)
        && IndexCheck.isTransactionIndexUsable(disk, segment, last, true);
  }

  private Opened openClean(CheckpointedLog exact) throws IOException {
    findings.add(RecoveryCase.CLEAN);
    segments.openClosed(exact);
    if (exact.offsets().highWatermark() > segments.endOffset()) {
      // Lost offsets have not been skipped yet.
      findings.reserve(segments.endOffset(), exact.offsets().highWatermark());
    }
    ProducerStates states = new ProducerStates(maxProducers);
    if (exact.hasProducers()
        && !ProducerSnapshot.read(disk, directory, segments.endOffset(), states, nowMs)) {
      List<Segment> all = segments.all();
      for (int i = 0; i < all.size(); i++) {
        producers.checkIndex(all.get(i), exact.segments().get(i), i == all.size() - 1);
      }
      return finish(LogFiles.in(disk, directory, beforeUntraced));
    }
    return new Opened(
        segments.all(),
        exact.offsets().start(),
        segments.endOffset(),
        epochs.known(),
        states,
        exact.snapshotOffset(),
        findings.finish(List.of()));
  }

  private Opened finish(LogFiles files) throws IOException {
    long start = Math.max(known.startOffset(), segments.all().getFirst().baseOffset());
    if (start > segments.endOffset()) {
      findings.add(RecoveryCase.START_BEYOND_END);
      segments.restartAt(start, files);
      // The epochs of the lost records are unknown.
      epochs.forgetAll();
      files.removeSnapshotsAbove(-1);
    }
    long end = segments.endOffset();
    if (state != null
        && state.offsets().end() < end
        && segments.all().getFirst().baseOffset() == end) {
      // Retention has deleted all records since the checkpoint, which may have had later epochs.
      // With an earlier one, a follower would seem to have diverged from its leader.
      epochs.forgetAll();
    }
    epochs.truncateAt(end);
    epochs.startAt(start);
    if (files.removeSnapshotsAbove(end)) {
      // A snapshot that reappeared after a crash would be mistaken for one of later records.
      disk.forceDirectory(directory);
    }
    RecoveredProducers.Collected collected;
    try {
      collected = producers.collect(files, segments.all(), end);
    } catch (DamagedBatchException e) {
      segments.salvageAmong(files, e.segmentOffset());
      return finish(files);
    }
    // Flushed records that are missing count as damage, and are listed already.
    boolean lacksUnflushed =
        state != null && hasLostPower() && state.offsets().highWatermark() > state.offsets().end();
    findings.note(lacksUnflushed, RecoveryCase.UNFLUSHED_LOST);
    if (isCommittedUnflushed && !lacksUnflushed && (state == null || !state.isExact())) {
      producers.reportOpenAtEnd(collected.states());
    }
    Findings found = findings.finish(files.setAside());
    List<OffsetRange> lost = new ArrayList<>(found.lost());
    if (lacksUnflushed) {
      lost.add(new OffsetRange(end, found.damage().nextOffset()));
    }
    if (found.cases().contains(RecoveryCase.STILL_DAMAGED)) {
      // An earlier start may have ended between its salvage and this report.
      LostOffsets.read(disk, directory).orElse(List.of()).stream()
          .filter(range -> range.to() > found.damage().lostFrom())
          .forEach(lost::add);
    }
    producers.reportOpenAt(LostOffsets.merged(lost), files, segments.all());
    segments.force();
    return new Opened(
        segments.all(),
        start,
        end,
        epochs.known(),
        collected.states(),
        collected.snapshotOffset(),
        found);
  }
}
