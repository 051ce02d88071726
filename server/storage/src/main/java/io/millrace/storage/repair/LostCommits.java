package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Finds the committed transactions whose markers a damaged segment has lost. A mirror, or a
/// replica that reads the log again, would keep them open, or end them with the producer's next
/// abort.
///
/// A transaction is committed if the log knows it as neither open nor aborted.
final class LostCommits {
  /// A marker that belongs at any free offset between `after` and `before`.
  record Commit(EndMarker marker, long after, long before) {}

  private final PartitionLog log;
  private final Segment repaired;
  private final long logEnd;
  private final Map<Long, Long> openFrom = new HashMap<>();

  /// The marker offsets of the aborted transactions, by producer and first offset.
  private final Map<Long, NavigableMap<Long, Long>> aborted = new HashMap<>();

  /// The committed transactions whose markers the scan has not reached, by producer.
  private final Map<Long, Commit> awaited = new TreeMap<>();

  private final List<Commit> lost = new ArrayList<>();

  /// @param repaired has all batches that are left of the segment, those of other replicas too
  LostCommits(PartitionLog log, Segment repaired) throws IOException {
    this.log = log;
    this.repaired = repaired;
    // In this order, a transaction that is aborted meanwhile does not look committed.
    logEnd = log.logEndOffset();
    for (ActiveProducer each : log.activeProducers()) {
      if (each.transactionStartOffset() >= 0) {
        openFrom.put(each.producerId(), each.transactionStartOffset());
      }
    }
    for (AbortedTransaction each : log.localAbortedTransactions(repaired.baseOffset(), logEnd)) {
      aborted
          .computeIfAbsent(each.producerId(), _ -> new TreeMap<>())
          .merge(each.firstOffset(), each.lastOffset(), Math::max);
    }
  }

  List<Commit> find() throws IOException {
    awaitEarlierTransactions();
    scan(
        repaired,
        (window, at, _, _) -> {
          visit(window, at).ifPresent(this::await);
          return true;
        });
    for (Segment later : log.view().segments().toList()) {
      if (later.baseOffset() > repaired.baseOffset() && !awaited.isEmpty()) {
        scan(
            later,
            (window, at, _, _) -> {
              var _ = visit(window, at);
              return !awaited.isEmpty();
            });
      }
    }
    lost.addAll(awaited.values());
    return lost;
  }

  private void awaitEarlierTransactions() throws IOException {
    for (ActiveProducer each : log.reshaping().replayProducersTo(repaired.baseOffset()).active()) {
      if (each.transactionStartOffset() >= 0 && hasKnownOutcome(each)) {
        commitAfter(each.producerId(), each.epoch(), repaired.baseOffset() - 1)
            .ifPresent(this::await);
      }
    }
  }

  /// Compaction forgets an abort together with the last of its batches.
  private boolean hasKnownOutcome(ActiveProducer open) throws IOException {
    long start = open.transactionStartOffset();
    AtomicBoolean isKnown =
        new AtomicBoolean(start < log.logStartOffset() && !log.config().retention().isCompacting());
    for (Segment earlier : log.view().segments().toList()) {
      if (!isKnown.get()
          && earlier.baseOffset() < repaired.baseOffset()
          && earlier.nextOffset(earlier.end()) > start) {
        scan(
            earlier,
            (window, at, _, _) -> {
              isKnown.set(
                  BatchHeader.producerId(window, at) == open.producerId()
                      && BatchHeader.baseOffset(window, at) >= start);
              return !isKnown.get();
            });
      }
    }
    return isKnown.get();
  }

  private static void scan(Segment segment, SegmentScanner.Visitor visitor) throws IOException {
    int size = segment.sizeInBytes();
    Disk.File file = segment.file().acquire();
    try {
      var _ = new SegmentScanner(file, size).scan(0, size, segment.baseOffset(), false, visitor);
    } finally {
      segment.file().release();
    }
  }

  private void await(Commit commit) {
    awaited.put(commit.marker.producerId(), commit);
  }

  /// Ends the wait for a batch's producer. Returns the marker that has to follow the batch.
  private Optional<Commit> visit(ByteBuffer window, int at) {
    // A batch that compaction has emptied still opens a transaction.
    if (!BatchHeader.isTransactional(window, at)) {
      return Optional.empty();
    }
    long producerId = BatchHeader.producerId(window, at);
    boolean isControl = BatchHeader.isControl(window, at);
    EndMarker marker = isControl ? EndMarker.read(window, at) : null;
    Optional<Commit> next =
        isControl
            ? Optional.empty()
            : commitAfter(
                producerId,
                BatchHeader.producerEpoch(window, at),
                BatchHeader.lastOffset(window, at));
    Commit earlier = awaited.remove(producerId);
    long offset = BatchHeader.baseOffset(window, at);
    // The marker of a later commit serves both transactions, unless an abort is between them.
    boolean isCommitted = next.isPresent() || (marker != null && marker.isCommit());
    if (earlier != null && (!isCommitted || lastAbortEnd(producerId, offset) > earlier.after)) {
      lost.add(new Commit(earlier.marker, earlier.after, offset));
    }
    return next;
  }

  /// The marker of the producer's last aborted transaction that has begun by `offset`, or -1.
  private long lastAbortEnd(long producerId, long offset) {
    Map.Entry<Long, Long> last =
        aborted.getOrDefault(producerId, Collections.emptyNavigableMap()).floorEntry(offset);
    return last == null ? -1 : last.getValue();
  }

  /// Empty unless the producer's transaction at this offset is committed.
  private Optional<Commit> commitAfter(long producerId, short epoch, long offset) {
    return lastAbortEnd(producerId, offset) >= offset
            || offset >= Math.min(logEnd, openFrom.getOrDefault(producerId, logEnd))
        ? Optional.empty()
        : Optional.of(
            new Commit(new EndMarker(producerId, epoch, 0, true), offset, Long.MAX_VALUE));
  }
}
