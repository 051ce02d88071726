package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.ProducerReplay;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The producers and aborted transactions of a log that is being opened. They are collected from a
/// snapshot and the batches after it, once the segments are open. Used by one task.
final class RecoveredProducers {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveredProducers.class);

  /// Each may take a pass over the log.
  private static final int MAX_EXAMINED_LOSSES = 10;

  private final Disk disk;
  private final Path directory;
  private final int maxProducers;
  private final long nowMs;
  private final RecoveryFindings findings;

  /// The offset of the last snapshot before the last checkpoint; -1 if there was none.
  private final long lastSnapshot;

  /// Whether there is any producer.
  private boolean areThere;

  /// The first offset from which the transaction indexes are incomplete.
  private long unindexedFrom;

  /// The recovered states of the producers.
  ///
  /// @param snapshotOffset the offset of the snapshot that was used; -1 if none was
  record Collected(ProducerStates states, long snapshotOffset) {}

  /// @param state the log in the last checkpoint; null if it is not there
  RecoveredProducers(
      Disk disk,
      Path directory,
      @Nullable CheckpointedLog state,
      int maxProducers,
      long nowMs,
      RecoveryFindings findings) {
    this.disk = disk;
    this.directory = directory;
    this.maxProducers = maxProducers;
    this.nowMs = nowMs;
    this.findings = findings;
    this.lastSnapshot = state == null ? -1 : state.snapshotOffset();
    this.areThere = state != null && state.hasProducers();
    this.unindexedFrom = state == null ? 0 : state.offsets().end();
  }

  /// Notes a batch after the checkpoint.
  void noteBatch(boolean hasProducerId) {
    areThere |= hasProducerId;
  }

  /// Notes that the transaction indexes are incomplete from `offset` on.
  void noteUnindexed(long offset) {
    unindexedFrom = Math.min(unindexedFrom, offset);
  }

  /// Replaces a wrong transaction index by an empty one, which [#collect] fills.
  void checkIndex(Segment segment, SegmentState expected, boolean isLast) throws IOException {
    if (!IndexCheck.isTransactionIndexUsable(disk, segment, expected, isLast)) {
      findings.add(RecoveryCase.INDEX_REBUILT);
      segment.transactionIndex().file().delete();
      segment.replaceTransactionIndex(
          new TransactionIndex(disk, directory, segment.baseOffset(), 0));
      noteUnindexed(segment.baseOffset());
      areThere = true;
    }
  }

  /// Collects the producers as of `endOffset`, and completes the transaction indexes. If their gap
  /// begins before the snapshot, an older snapshot is used for them. Throws a
  /// [DamagedBatchException] if a segment has to be salvaged first.
  Collected collect(LogFiles files, List<Segment> segments, long endOffset) throws IOException {
    ProducerStates states = new ProducerStates(maxProducers);
    // A crash may have come between a restart from the store and its checkpoint.
    boolean isRestarted = lastSnapshot < 0 && files.hasSnapshot(segments.getFirst().baseOffset());
    if (!areThere && !isRestarted) {
      // The next roll has to supersede that snapshot, which may have a transaction open.
      return new Collected(states, files.hasSnapshot(lastSnapshot) ? lastSnapshot : -1);
    }
    ProducerReplay replay = replay(segments, states).load(files, endOffset);
    findings.note(replay.snapshotOffset() < lastSnapshot, RecoveryCase.SNAPSHOT_REBUILT);
    ProducerReplay.Sink indexes =
        (segment, transaction) -> segment.transactionIndex().appendIfLater(transaction);
    if (unindexedFrom < Math.min(endOffset, replay.snapshotOffset())) {
      // A tiered log has a snapshot at its start, with the transactions that began in the store.
      long from = Math.max(unindexedFrom, segments.getFirst().baseOffset());
      replay(segments, new ProducerStates(maxProducers)).load(files, from).run(indexes);
    }
    replay.run(indexes);
    // The entries of the last segment can stay in memory, as those of later markers do.
    for (Segment segment : segments.subList(0, segments.size() - 1)) {
      segment.transactionIndex().file().writePending();
    }
    return new Collected(states, replay.snapshotOffset());
  }

  /// Logs the transactions that were open where offsets are lost. Their markers may be among them.
  void reportOpenAt(List<OffsetRange> lost, LogFiles files, List<Segment> segments)
      throws IOException {
    for (int i = 0; areThere && i < lost.size(); i++) {
      OffsetRange range = lost.get(i);
      ProducerStates states = new ProducerStates(maxProducers);
      if (i == MAX_EXAMINED_LOSSES || !tryReplayTo(range.from(), replay(segments, states), files)) {
        LOG.error(
            "{} may have lost the marker of any transaction from offset {} on",
            directory,
            range.from());
        return;
      }
      for (ActiveProducer each : states.active()) {
        if (each.transactionStartOffset() >= 0) {
          LOG.error(
              "{} may have lost the marker of producer {}'s transaction from offset {} on, with offsets {}. Until this replica has them again, the transaction may count as committed or as aborted here, whatever its true outcome",
              directory,
              each.producerId(),
              each.transactionStartOffset(),
              range);
        }
      }
    }
  }

  /// Logs the open transactions of a log that may have lost unflushed records without a trace.
  void reportOpenAtEnd(ProducerStates states) {
    for (ActiveProducer each : states.active()) {
      if (each.transactionStartOffset() >= 0) {
        findings.add(RecoveryCase.MARKER_UNCERTAIN);
        LOG.warn(
            "{} has no marker for producer {}'s transaction from offset {} on. If all in-sync replicas lost power just after its commit, it may count as aborted here",
            directory,
            each.producerId(),
            each.transactionStartOffset());
      }
    }
  }

  private static boolean tryReplayTo(long offset, ProducerReplay replay, LogFiles files)
      throws IOException {
    try {
      replay.load(files, offset).runUpTo(offset, (_, _) -> {});
      return true;
    } catch (DamagedBatchException e) {
      return false;
    }
  }

  private ProducerReplay replay(List<Segment> segments, ProducerStates states) {
    return new ProducerReplay(disk, directory, segments, nowMs, states);
  }
}
