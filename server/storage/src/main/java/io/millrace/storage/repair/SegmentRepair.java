package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.compaction.CompactedSegment;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.SegmentSwap;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentSalvage;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs a damaged segment of a log in use. It is replaced by a segment with all batches that are
/// still readable, with the gaps filled from another replica.
///
/// Records that no replica has are lost. They leave an offset gap, which readers skip, and the
/// damaged file is kept under another name. The repair never gives up records that a replica may
/// still have.
///
/// Each instance is used once.
final class SegmentRepair {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentRepair.class);

  private static final int CHUNK_BYTES = 1 << 20;

  private final PartitionLog log;
  private final Disk disk;
  private final Path path;
  private final OtherReplicas others;
  private final List<OffsetRange> copied = new ArrayList<>();
  private final List<OffsetRange> lost = new ArrayList<>();
  private final List<AbortedTransaction> aborted = new ArrayList<>();

  /// The missing offsets at which another replica has no records either.
  private final List<OffsetRange> absent = new ArrayList<>();

  /// Those of them that it has not deleted by retention, and those of its empty batches.
  private final List<OffsetRange> emptyThere = new ArrayList<>();

  /// Whether the copied records were compacted to another state than the rest of this log.
  private boolean isMixed;

  /// Finds the aborted transactions in the batches, if the segment's index of them is damaged too.
  private @Nullable ProducerStates replay;

  /// The producers of the transactions that [#replay] had open at a gap, by their first offsets.
  private final Map<Long, Long> undecided = new TreeMap<>();

  SegmentRepair(PartitionLog log, OtherReplicas others) {
    this.log = log;
    this.disk = log.home().host().disk();
    this.path = log.path();
    this.others = others;
  }

  /// Repairs the segment that holds `offset`, or comes next after it, if that is damaged. Returns
  /// false if the repair must be retried.
  boolean run(long offset) throws IOException, InterruptedException {
    int truncations = log.truncations();
    LogSegments segments = log.view().segments();
    int index = segments.indexOf(offset);
    if (index + 1 < segments.count()
        && offset >= segments.get(index).nextOffset(segments.get(index).end())) {
      index++;
    }
    Segment damaged = segments.get(index);
    if (verifyIntact(damaged)) {
      return true;
    }
    if (log.truncations() != truncations) {
      return false; // It may only have looked damaged, because it was being truncated.
    }
    ReentrantLock rewriting = log.reshaping().rewriting();
    rewriting.lockInterruptibly();
    try {
      return !log.isOffline() && sealAndReplace(damaged);
    } finally {
      rewriting.unlock();
    }
  }

  private boolean sealAndReplace(Segment damaged) throws IOException, InterruptedException {
    if (log.view().segments().get(log.view().segments().indexOf(damaged.baseOffset())) != damaged) {
      return false;
    }
    // If a file was deleted externally, the remaining steps still need it to exist.
    disk.open(damaged.file().path(), Disk.OpenMode.CREATE_IF_MISSING).close();
    if (damaged.transactionIndex().file().count() > 0) {
      disk.open(
              path.resolve(LogNames.file(damaged.baseOffset(), LogNames.TRANSACTION_INDEX)),
              Disk.OpenMode.CREATE_IF_MISSING)
          .close();
    }
    if (damaged == log.view().segments().active()) {
      log.reshaping().rollForRepair(log.home().host().clock().wallMs());
      log.flush();
    }
    LogSegments sealed = log.view().segments();
    int next = sealed.indexOf(damaged.baseOffset()) + 1;
    return next < sealed.count()
        && sealed.get(next - 1) == damaged
        && replace(damaged, sealed.get(next).baseOffset());
  }

  /// Whether all of a segment can be read, from the disk and from the page cache.
  private boolean verifyIntact(Segment segment) {
    int size = segment.sizeInBytes();
    int inFile = Math.min(size, segment.file().writtenEnd());
    try {
      Disk.File file = segment.file().acquire();
      try (Disk.File uncached = disk.openUncached(segment.file().path())) {
        return verifyIntact(file, segment, size) && verifyIntact(uncached, segment, inFile);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      return false;
    }
  }

  private boolean verifyIntact(Disk.File file, Segment segment, int size) throws IOException {
    return scanner(file, segment, size)
            .scan(0, size, segment.baseOffset(), true, (w, at, p, n) -> true)
        == size;
  }

  private SegmentScanner scanner(Disk.File file, Segment segment, int size) {
    return new SegmentScanner(file, size)
        .within(log.view().epochs(), segment.nextOffset(segment.end()));
  }

  private boolean replace(Segment damaged, long endOffset)
      throws IOException, InterruptedException {
    SegmentSalvage.requireSpace(disk, damaged.file().path(), damaged.sizeInBytes());
    CompactedSegment target = newTarget(damaged);
    SegmentSwap swap = new SegmentSwap(log);
    boolean isDone = false;
    try {
      if (!fill(target, damaged, endOffset, LostMarkers.none(log))) {
        return false;
      }
      Segment repaired = finish(target);
      boolean differs = repaired.sizeInBytes() != damaged.sizeInBytes();
      isMixed = differs && log.mayBeCompacted() && !(copied.isEmpty() && absent.isEmpty());
      if (isMixed && others.verifyWholeCopy(log)) {
        // Either replica may have removed a tombstone or marker whose records the other still has.
        others.handOver(log, log.logStartOffset());
        return false;
      }
      List<OffsetRange> gaps =
          Stream.concat(lost.stream(), absent.stream().filter(_ -> differs)).toList();
      LostMarkers markers = gaps.isEmpty() ? LostMarkers.none(log) : findMarkers(repaired, gaps);
      if (markers.hasAnyIn(gaps)) {
        // The markers belong between the batches, but only all batches show which ones are lost.
        List<OffsetRange> lostBefore = List.copyOf(lost);
        target.discard();
        target = newTarget(damaged);
        if (!fill(target, damaged, endOffset, markers) || !lost.equals(lostBefore)) {
          return false;
        }
        repaired = finish(target);
      }
      if (differs && !log.mayBeCompacted()) {
        // Only a loss leaves such a gap: the other replica has had the same damage.
        lost.addAll(LostOffsets.merged(emptyThere));
      }
      isDone = run(swap, damaged, repaired);
      return isDone;
    } finally {
      if (!isDone && !swap.hasBegun()) {
        target.discard();
      }
    }
  }

  private CompactedSegment newTarget(Segment damaged) {
    return new CompactedSegment(
        disk, path, List.of(damaged), log.config().segments().indexIntervalBytes());
  }

  private Segment finish(CompactedSegment target) throws IOException {
    aborted.forEach(target::add);
    return target.finish().orElseThrow();
  }

  private LostMarkers findMarkers(Segment repaired, List<OffsetRange> gaps) throws IOException {
    List<LostCommits.Commit> commits = List.of();
    try {
      if (replay == null) {
        commits = new LostCommits(log, repaired).find();
      }
    } catch (IOException e) {
      if (e instanceof DamagedBatchException other) {
        log.home().damages().add(log.partition(), other.segmentOffset());
      }
      if (others.retryOutcomes()) {
        throw e;
      }
      LOG.error(
          "{} cannot tell whether offsets {} had commit markers: {}. A transaction that was open there may later count as aborted",
          log.partition(),
          LossReport.text(gaps),
          e.getMessage());
    }
    return new LostMarkers(log, aborted, commits);
  }

  /// Writes all obtainable batches. Returns false if other replicas may have more, but are not
  /// available now.
  private boolean fill(
      CompactedSegment target, Segment damaged, long endOffset, LostMarkers markers)
      throws IOException, InterruptedException {
    copied.clear();
    absent.clear();
    emptyThere.clear();
    lost.clear();
    undecided.clear();
    target.drop();
    readAborted(damaged);
    Disk.File file = damaged.file().acquire();
    try {
      PartlyReadableFile patchy = PartlyReadableFile.forRepair(disk, file, damaged.file().path());
      int size = damaged.sizeInBytes();
      SegmentSalvage readable =
          SegmentSalvage.of(scanner(patchy, damaged, size), size, damaged.baseOffset());

      List<OffsetRange> missing = new ArrayList<>(readable.missing());
      if (readable.isEndMissing()) {
        missing.add(new OffsetRange(readable.endOffset(), endOffset));
      }
      for (SegmentSalvage.Part part : readable.parts()) {
        while (!missing.isEmpty() && missing.getFirst().to() <= part.firstOffset()) {
          if (!copyMissing(target, missing.removeFirst(), markers)) {
            return false;
          }
        }
        keep(target, patchy, part);
      }
      for (OffsetRange range : missing) {
        if (!copyMissing(target, range, markers)) {
          return false;
        }
      }
      if (!lost.isEmpty() && patchy.failedReads() > 0 && !others.mayGiveUpUnreadable()) {
        throw new IOException(
            "the offsets " + LossReport.text(lost) + " are unreadable, and will be tried again");
      }
      keepEnd(target, damaged, endOffset);
      return true;
    } finally {
      damaged.file().release();
    }
  }

  /// The other replicas may have compacted the last batch away. Then an empty one keeps its last
  /// offset, as after a compaction here: a gap before the next segment looks like a loss. A real
  /// loss keeps its gap, except at the end of the log: without a batch there, no consumer, follower
  /// or mirror would reach the end offset.
  private void keepEnd(CompactedSegment target, Segment damaged, long endOffset)
      throws IOException {
    long last = endOffset - 1;
    boolean isLost = !lost.isEmpty() && lost.getLast().to() == endOffset;
    boolean isAtEnd = endOffset >= log.view().committedOffset();
    if ((!isLost || isAtEnd) && target.nextOffset() <= last && damaged.canHold(last)) {
      target.replace(BatchHeader.empty(last, last, log.epochAt(last)));
    }
  }

  private void keep(CompactedSegment target, Disk.File file, SegmentSalvage.Part part)
      throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    int position = part.from();
    while (position < part.to()) {
      if (log.isOffline()) {
        throw new IOException("the log is closed");
      }
      chunk.clear().limit(Math.min(chunk.capacity(), part.to() - position));
      file.read(chunk, position);
      BatchCursor batch = RecordBatches.over(chunk.flip());
      int end = 0;
      while (batch.next()) {
        PeerBatches.check(batch);
        write(target, batch);
        end = batch.position() + batch.sizeInBytes();
      }
      if (end == 0) {
        if (batch.requiredBytes() <= chunk.capacity()) {
          throw new IOException("a batch has changed while it was copied");
        }
        chunk = ByteBuffer.allocate(batch.requiredBytes());
      }
      position += end;
    }
  }

  private void write(CompactedSegment target, BatchCursor batch) throws IOException {
    EndedTransaction ended =
        replay == null ? null : replay.add(batch.buffer(), batch.position(), 0);
    if (ended != null
        && ended.isAborted()
        && (aborted.isEmpty() || aborted.getLast().lastOffset() < ended.markerOffset())) {
      aborted.add(
          new AbortedTransaction(
              ended.producerId(),
              ended.firstOffset(),
              ended.markerOffset(),
              ended.lastStableOffset()));
    }
    target.replace(batch.slice());
  }

  /// Copies missing batches from other replicas. Returns false if these are not available now.
  private boolean copyMissing(CompactedSegment target, OffsetRange missing, LostMarkers markers)
      throws IOException, InterruptedException {
    long next = missing.from();
    while (next < missing.to()) {
      OffsetRange rest = new OffsetRange(next, missing.to());

      switch (others.read(log, rest)) {
        case OtherReplicas.Answer.Batches(ByteBuffer bytes) ->
            next = copy(target, RecordBatches.over(bytes), rest, markers);
        case OtherReplicas.Answer.None _ -> next = skip(target, rest, absent, markers);
        case OtherReplicas.Answer.Nobody _ -> next = skip(target, rest, lost, markers);
        case OtherReplicas.Answer.DamagedToo(OptionalLong readableFrom) ->
            next =
                skip(
                    target,
                    new OffsetRange(
                        next, Math.min(missing.to(), readableFrom.orElse(missing.to()))),
                    lost,
                    markers);
        case OtherReplicas.Answer.Unknown _, OtherReplicas.Answer.Unlikely _ -> {
          return false;
        }
      }
    }
    return true;
  }

  /// Leaves a gap, and adds it to `gaps`. Returns the offset after it.
  private long skip(
      CompactedSegment target, OffsetRange gap, List<OffsetRange> gaps, LostMarkers markers)
      throws IOException {
    if (!gap.isEmpty()) {
      gaps.add(gap);
      if (replay != null) {
        replay.active().stream()
            .filter(each -> each.transactionStartOffset() >= 0)
            .forEach(each -> undecided.put(each.transactionStartOffset(), each.producerId()));
      }
      markers.write(target, gap);
    }
    return gap.to();
  }

  /// Copies batches that are missing. Returns the offset after them.
  private long copy(
      CompactedSegment target, BatchCursor batch, OffsetRange missing, LostMarkers markers)
      throws IOException {
    long next = missing.from();
    while (batch.next() && batch.lastOffset() < missing.to()) {
      PeerBatches.check(batch);
      if (batch.baseOffset() < next
          || batch.partitionLeaderEpoch() != log.epochAt(batch.baseOffset())) {
        throw new IOException("another replica has different records at offset " + next);
      }
      var _ = skip(target, new OffsetRange(next, batch.baseOffset()), absent, markers);
      emptyThere.add(
          new OffsetRange(
              next, batch.recordCount() == 0 ? batch.nextOffset() : batch.baseOffset()));
      write(target, batch);
      copied.add(new OffsetRange(batch.baseOffset(), batch.nextOffset()));
      next = batch.nextOffset();
    }
    if (batch.status() != BatchStatus.COMPLETE) {
      return next;
    }
    // The replica's batches continue after the missing offsets, so it has no more of them.
    OffsetRange rest = new OffsetRange(next, missing.to());
    emptyThere.add(rest);
    return skip(target, rest, absent, markers);
  }

  /// The transaction index is a separate file, and may be intact.
  private void readAborted(Segment damaged) throws IOException {
    aborted.clear();
    replay = null;
    try {
      TransactionIndex index = damaged.transactionIndex();
      for (int i = 0; i < index.file().count(); i++) {
        aborted.add(index.entryAt(i));
      }
    } catch (IOException e) {
      boolean isLost = e instanceof CorruptIndexException || e instanceof NoSuchFileException;
      if (!isLost && others.retryOutcomes()) {
        throw e;
      }
      LOG.warn("{}: {}; it is rebuilt from the markers that are left", path, e.getMessage());
      replay = log.reshaping().replayProducersTo(damaged.baseOffset());
    }
  }

  private boolean run(SegmentSwap swap, Segment damaged, Segment repaired) throws IOException {
    boolean keepsFile = !lost.isEmpty() || isMixed;
    if (keepsFile) {
      log.damage().noteLost(lost);
    }
    if (!copied.isEmpty()) {
      log.reshaping().forgetCompacted();
    }
    if (!swap.run(List.of(damaged), repaired, keepsFile)) {
      return false;
    }
    log.home().damages().noteFound();
    if (isMixed) {
      LOG.error(
          "{} of {} was repaired from a replica that may be compacted differently, because none is whole and in sync. Keys that had records at offsets {} may show a deleted, aborted or earlier value",
          damaged,
          log.partition(),
          LossReport.text(Stream.concat(copied.stream(), absent.stream()).toList()));
    }
    if (lost.isEmpty()) {
      LOG.warn(
          "{} of {} was damaged and is repaired; copied from other replicas: {}",
          damaged,
          log.partition(),
          LossReport.text(copied));
    } else {
      LOG.error(
          "{} of {} was damaged: the records with these offsets are lost: {}. The file is kept as {}",
          damaged,
          log.partition(),
          LossReport.text(lost),
          damaged.file().path());
      undecided.forEach(
          (first, producer) ->
              LOG.error(
                  "{} may have lost the marker of producer {}'s transaction from offset {} on. It may count as committed or as aborted here, whatever its true outcome",
                  log.partition(),
                  producer,
                  first));
    }
    return true;
  }
}
