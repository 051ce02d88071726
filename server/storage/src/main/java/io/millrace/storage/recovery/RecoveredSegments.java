package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.host.LostWrites;
import io.millrace.protocol.record.TornWrite;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.BadSectors;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.IndexFile;
import io.millrace.storage.segment.LinkedSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentSalvage;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The segments of a log that is being opened. Checks them in order, truncates a torn tail, and
/// quarantines damaged segments. Used by one task.
final class RecoveredSegments {
  /// More records than any segment holds.
  private static final int MAX_IN_A_SEGMENT = Integer.MAX_VALUE / 2;

  /// The size up to which an invalid last batch is examined. A larger one counts as torn.
  private static final int MAX_EXAMINED_BYTES = 16 << 20;

  private final Disk disk;
  private final Path directory;
  private final LogConfig config;
  private final @Nullable CheckpointedLog state;
  private final LogRecovery.Known known;
  private final long nowMs;
  private final RecoveryFindings findings;
  private final RecoveredEpochs epochs;
  private final RecoveredProducers producers;
  private final List<Segment> segments = new ArrayList<>();

  /// The offset after all batches that were accepted so far.
  private long endOffset;

  private boolean mustForce;

  RecoveredSegments(
      Disk disk,
      Path directory,
      LogConfig config,
      LogRecovery.Known known,
      long nowMs,
      RecoveryFindings findings,
      RecoveredEpochs epochs,
      RecoveredProducers producers) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.state = known.state();
    this.known = known;
    this.nowMs = nowMs;
    this.findings = findings;
    this.epochs = epochs;
    this.producers = producers;
    this.mustForce = state == null;
  }

  List<Segment> all() {
    return segments;
  }

  /// The offset after the last batch.
  long endOffset() {
    return endOffset;
  }

  /// Opens the segments of a log that was closed cleanly, without reading them.
  void openClosed(CheckpointedLog exact) {
    List<SegmentState> states = exact.segments();
    endOffset = exact.offsets().end();
    for (int i = 0; i < states.size(); i++) {
      long next = i + 1 < states.size() ? states.get(i + 1).baseOffset() : endOffset;
      segments.add(Segment.existing(disk, directory, states.get(i), next));
    }
  }

  /// Opens the existing segments, and notes the missing ones.
  void open(LogFiles files) throws IOException {
    TreeMap<Long, SegmentState> flushed = new TreeMap<>();
    long flushedEnd = 0;
    if (state != null) {
      flushedEnd = state.offsets().end();
      state.segments().forEach(segment -> flushed.put(segment.baseOffset(), segment));
    }
    // Retention deletes the first segments, and may have done so since the checkpoint.
    long first = files.segments().getFirst();
    if (flushed.headMap(first).values().stream().anyMatch(each -> isLost(files, each))) {
      findings.addDamage(RecoveryCase.BEGINNING_MISSING, 0, 0);
      findings.addLost(
          List.of(new OffsetRange(Math.max(known.startOffset(), flushed.firstKey()), first)));
    }
    flushed.headMap(first).clear();
    endOffset = first;
    TreeSet<Long> bases = new TreeSet<>(files.segments());
    bases.addAll(flushed.keySet());
    for (long base : bases) {
      SegmentState expected = flushed.get(base);
      if (expected != null) {
        Long next = flushed.higherKey(base);
        openFlushed(files, expected, next == null ? flushedEnd : next, next == null);
      } else if (files.has(base)) {
        openUnflushed(files, base);
      }
    }
    findings.noteEndLost(files.hadIndexOfMissing(bases.last(), Long.MAX_VALUE));
    if (segments.isEmpty()) {
      startAt(endOffset);
    }
  }

  /// Opens a segment that is not in the checkpoint.
  private void openUnflushed(LogFiles files, long base) throws IOException {
    if (base < endOffset) {
      salvage(files, base, RecoveryCase.DAMAGED_BEFORE_VALID);
      return;
    }
    boolean isBehindGap = base > endOffset && !findings.isAfterLoss();
    if (isBehindGap && base > known.reachedOffset() && !hasValid(files, base)) {
      // The end of the previous segment, or a whole segment in between, was lost, but this file
      // survived. The log must not claim to have the missing records.
      findings.add(RecoveryCase.TORN_TAIL);
      mustForce = true;
      files.remove(base);
      return;
    }
    if (isBehindGap && !isOldGap(files, base)) {
      findings.addDamage(RecoveryCase.SEGMENT_MISSING, endOffset, 0);
      findings.beginLoss();
    }
    findings.endLoss(endOffset, base);
    mustForce = true; // The indexes of the sealed segment may not be durable yet.
    sealLast();
    endOffset = base;
    Segment segment = unread(base);
    segments.add(segment);
    scan(files, segment, 0, 0);
  }

  /// Whether a gap before a segment is known to predate the crash. Appends leave no gap between two
  /// segments, unless it is too large for an index. But records may have been lost earlier, and
  /// logs from Kafka have gaps. Replicas of compacted logs that an earlier version wrote also have
  /// gaps, but those look like a loss, so such a replica is fetched again from the gap on.
  private boolean isOldGap(LogFiles files, long base) throws IOException {
    if (state != null || files.hadIndexOfMissing(endOffset, base)) {
      return false;
    }
    return base - endOffset > MAX_IN_A_SEGMENT
        || LinkedSegments.contains(disk, directory, segments.getLast().baseOffset())
        || LostOffsets.read(disk, directory).orElse(List.of()).stream()
            .anyMatch(range -> range.from() <= endOffset && base <= range.to());
  }

  /// Whether a missing segment was lost rather than deleted. The files of deleted segments are kept
  /// until a checkpoint records the deletion, unless the disk is full.
  private boolean isLost(LogFiles files, SegmentState missing) {
    return missing.sizeInBytes() > 0
        && !known.hasUntracedDeletions()
        && !files.deleted().contains(missing.baseOffset());
  }

  /// Opens a segment that is in the checkpoint and ends before `next`.
  private void openFlushed(LogFiles files, SegmentState expected, long next, boolean isLast)
      throws IOException {
    long base = expected.baseOffset();
    if (!files.has(base)) {
      if (expected.sizeInBytes() > 0 || !isLast) {
        findings.addDamage(RecoveryCase.SEGMENT_MISSING, Math.min(base, endOffset), 0);
        producers.noteUnindexed(base);
      }
      findings.beginLoss();
      findings.noteEndLost(isLast);
      return;
    }
    int size = files.segmentSize(base);
    // The journal knows the offsets of the records that it could not restore.
    boolean hasJournalLoss = findings.journalLoss().segments().contains(base);
    // Compaction has merged it with the next, and the checkpoint is of an earlier time.
    boolean isMerged = !isLast && size > expected.sizeInBytes() && !files.has(next);
    if (size < expected.sizeInBytes() || isMerged || (hasJournalLoss && !isReadable(expected))) {
      findings.noteEndLost(isLast && !hasJournalLoss);
      salvage(
          files, base, isLast ? RecoveryCase.DAMAGED_BELOW_FLUSHED : RecoveryCase.SEGMENT_MISSING);
      return;
    }
    if (findings.isAfterLoss()) {
      sealLast();
    }
    findings.endLoss(endOffset, base);
    Segment segment = Segment.existing(disk, directory, expected, next);
    segments.add(segment);
    if (!isLast && size > expected.sizeInBytes()) {
      findings.add(RecoveryCase.SEALED_SEGMENT_LONGER);
      segment.truncateFile(expected.sizeInBytes());
    }
    if (!IndexCheck.isUsable(disk, segment, expected, isLast)) {
      findings.add(RecoveryCase.INDEX_REBUILT);
      int readable =
          segment.rebuildIndexes(disk, directory, config.segments().indexIntervalBytes(), !isLast);
      if (readable < expected.sizeInBytes()) {
        salvage(files, base, RecoveryCase.DAMAGED_BELOW_FLUSHED);
        return;
      }
    }
    producers.checkIndex(segment, expected, isLast);
    endOffset = next;
    if (isLast) {
      scan(files, segment, expected.sizeInBytes(), expected.sizeInBytes());
    }
  }

  /// Whether all batches of a segment are valid up to its size in the checkpoint.
  private boolean isReadable(SegmentState expected) throws IOException {
    int size = expected.sizeInBytes();
    try (Disk.File file =
        PartlyReadableFile.open(
            disk, directory.resolve(LogNames.file(expected.baseOffset(), LogNames.LOG)))) {
      return new SegmentScanner(file, size)
              .scan(0, size, expected.baseOffset(), true, (_, _, _, _) -> true)
          == size;
    }
  }

  private Segment unread(long base) throws IOException {
    Segment segment = Segment.existing(disk, directory, SegmentState.unread(base, nowMs, 0), base);
    segment.offsetIndex().file().delete();
    segment.timeIndex().file().delete();
    segment.transactionIndex().file().delete();
    return segment;
  }

  /// Reads a segment from position `from` on, and accepts the batches that are valid. An invalid
  /// batch below `flushedSize` is damage, not a torn write.
  private void scan(LogFiles files, Segment segment, int from, int flushedSize) throws IOException {
    int size = files.segmentSize(segment.baseOffset());
    if (size == from) {
      return;
    }
    PartlyReadableFile file =
        PartlyReadableFile.of(disk, segment.file().acquire(), segment.file().path());
    int stop;
    boolean isLast;
    boolean isTorn;
    boolean isZero;
    try {
      SegmentScanner scanner = new SegmentScanner(file, size);
      stop = scanner.scan(from, size, endOffset, true, (w, at, p, n) -> accept(segment, w, at, n));
      if (stop > from) {
        findings.add(RecoveryCase.VALID_TAIL);
        if (file.failedReads() == 0 && !isSealedLink(segment, files)) {
          rewriteLost(segment.file().path(), from, stop);
        }
        // The name of a segment is durable once any of its bytes are flushed.
        boolean isDurable = flushedSize > 0 && known.tail() != SegmentTails.State.UNFORCED;
        mustForce |= !isDurable || files.segments().getLast() != segment.baseOffset();
      }
      if (stop == size && file.failedReads() == 0) {
        return;
      }
      isLast =
          stop < size && stop >= flushedSize && !isFollowedByValid(files, segment, scanner, stop);
      isTorn = isLast && !wasWrittenWhole(file, stop, size) && file.failedReads() == 0;
      isZero = isTorn && scanner.isZeroFrom(stop);
    } finally {
      segment.file().release();
    }
    if (isTorn) {
      cutOff(files, segment, stop, isZero);
    } else {
      findings.noteEndLost(isLast);
      salvage(
          files,
          segment.baseOffset(),
          isLast ? RecoveryCase.DAMAGED_LAST_BATCH : RecoveryCase.DAMAGED_BEFORE_VALID);
    }
  }

  /// The file of an imported segment may belong to another directory, and is never written.
  private boolean isSealedLink(Segment segment, LogFiles files) throws IOException {
    return segment.baseOffset() != files.segments().getLast()
        && LinkedSegments.contains(disk, directory, segment.baseOffset());
  }

  private void rewriteLost(Path path, long from, long to) throws IOException {
    findings.note(LostWrites.rewrite(disk, path, from, to), RecoveryCase.WRITTEN_AGAIN);
  }

  /// Whether the invalid batch at `position` is not the result of an interrupted write.
  private static boolean wasWrittenWhole(Disk.File file, int position, int size)
      throws IOException {
    int sector = position - position % TornWrite.SECTOR;
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(size - sector, MAX_EXAMINED_BYTES));
    file.read(bytes, sector);
    return TornWrite.isWholeBatch(bytes.flip(), position - sector);
  }

  private boolean accept(Segment segment, ByteBuffer window, int at, int size) throws IOException {
    long lastOffset = BatchHeader.lastOffset(window, at);
    epochs.add(BatchHeader.leaderEpoch(window, at), BatchHeader.baseOffset(window, at));
    producers.noteBatch(BatchHeader.hasProducerId(window, at));
    segment.add(
        size,
        lastOffset,
        BatchHeader.maxTimestamp(window, at),
        config.segments().indexIntervalBytes());
    endOffset = lastOffset + 1;
    return true;
  }

  private boolean isFollowedByValid(
      LogFiles files, Segment segment, SegmentScanner scanner, int stop) throws IOException {
    if (scanner.hasValidBatchAfter(stop, endOffset)) {
      return true;
    }
    for (long base : files.segments()) {
      if (base > segment.baseOffset() && hasValid(files, base)) {
        return true;
      }
    }
    return false;
  }

  /// Whether a segment holds, or may hold, a valid batch that can follow the accepted ones.
  private boolean hasValid(LogFiles files, long base) throws IOException {
    int size = files.segmentSize(base);
    if (size == 0) {
      return false;
    }
    Path path = directory.resolve(LogNames.file(base, LogNames.LOG));
    try (PartlyReadableFile file = PartlyReadableFile.open(disk, path)) {
      return new SegmentScanner(file, size).hasValidBatchFrom(0, Math.max(endOffset, base))
          || file.failedReads() > 0;
    }
  }

  private void cutOff(LogFiles files, Segment segment, int position, boolean isZero)
      throws IOException {
    findings.add(isZero ? RecoveryCase.ZERO_TAIL : RecoveryCase.TORN_TAIL);
    segment.truncateFile(position);
    removeFrom(files, segment.baseOffset() + 1);
    mustForce = true;
  }

  private static void removeFrom(LogFiles files, long first) throws IOException {
    for (long base : List.copyOf(files.segments())) {
      if (base >= first) {
        files.remove(base);
      }
    }
  }

  /// Quarantines a damaged segment, and replaces it by its valid batches.
  private void salvage(LogFiles files, long base, RecoveryCase why) throws IOException {
    findings.endLoss(endOffset, base);
    segments.removeIf(segment -> segment.baseOffset() == base);
    Segment before = segments.isEmpty() ? null : segments.getLast();
    endOffset = before == null ? base : Math.max(base, before.nextOffset(before.end()));
    String name = LogNames.file(base, LogNames.LOG);
    SegmentSalvage readable = SegmentSalvage.of(disk, directory.resolve(name), endOffset);
    findings.noteEndLost(
        readable.isEndMissing()
            && files.segments().getLast() == base
            && !findings.journalLoss().segments().contains(base));
    if (findings.isEndLost() && (state == null || !state.isExact())) {
      findings.reserveUntilFinished(readable.endOffset() + LogRecovery.MAX_SINCE_CHECKPOINT);
    }
    findings.addDamage(why, readable.lostFrom(), 0);
    mustForce = true;
    producers.noteUnindexed(base);
    findings.beginLoss();
    findings.addLost(readable.missing());
    if (!readable.missing().isEmpty()) {
      // If this start is interrupted, the next one finds only valid batches.
      LostOffsets.add(disk, directory, readable.missing());
    }
    Path salvaged = directory.resolve(name + LogNames.SALVAGED);
    if (!readable.isEmpty()) {
      readable.copy(disk, directory.resolve(name), salvaged);
      disk.forceDirectory(directory);
    }
    files.quarantine(base);
    if (!readable.isEmpty()) {
      disk.rename(salvaged, directory.resolve(name));
      files.add(base);
      Segment copy = unread(base);
      segments.add(copy);
      acceptAll(copy, files.segmentSize(base));
    }
    findings.widenDamage(endOffset);
  }

  /// Quarantines a segment that turns out to be damaged after later ones were opened.
  void salvageAmong(LogFiles files, long base) throws IOException {
    int index = segments.stream().map(Segment::baseOffset).toList().indexOf(base);
    List<Segment> later = List.copyOf(segments.subList(index + 1, segments.size()));
    segments.subList(index, segments.size()).clear();
    long end = endOffset;
    salvage(files, base, RecoveryCase.DAMAGED_BELOW_FLUSHED);
    if (!later.isEmpty()) {
      sealLast();
      findings.endLoss(endOffset, later.getFirst().baseOffset());
      endOffset = end;
      segments.addAll(later);
      return;
    }
    if (end > endOffset) {
      findings.reserve(endOffset, end);
    }
    if (segments.isEmpty()) {
      startAt(endOffset);
    }
  }

  private void sealLast() throws IOException {
    if (!segments.isEmpty()) {
      segments.getLast().seal();
    }
  }

  private void acceptAll(Segment segment, int size) throws IOException {
    Disk.File file = segment.file().acquire();
    try {
      new SegmentScanner(file, size)
          .scan(0, size, endOffset, false, (w, at, p, n) -> accept(segment, w, at, n));
    } finally {
      segment.file().release();
    }
  }

  /// Begins with an empty segment.
  void startAt(long offset) throws IOException {
    segments.add(Segment.create(disk, directory, offset, nowMs));
    endOffset = offset;
    mustForce = true;
  }

  /// Removes all segments. The log is then empty, and begins at `offset`.
  void restartAt(long offset, LogFiles files) throws IOException {
    for (Segment segment : segments) {
      files.remove(segment.baseOffset());
    }
    segments.clear();
    startAt(offset);
  }

  /// Makes the accepted records durable before they become visible. Otherwise a reader could see
  /// records that are lost in the next crash.
  void force() throws IOException {
    if (!mustForce) {
      return;
    }
    for (int i = 0; i < segments.size(); i++) {
      boolean isSealed = i < segments.size() - 1;
      if (isSealed
          && segments.get(i + 1).baseOffset() >= (state == null ? 0 : state.offsets().end())) {
        rewriteIndexes(segments.get(i));
      }
      segments.get(i).force(isSealed);
      segments.get(i).markNameDurable();
    }
    disk.forceDirectory(directory);
  }

  /// The fsync of a roll may have failed, and no later start reads the indexes of a sealed segment.
  private void rewriteIndexes(Segment segment) throws IOException {
    for (IndexFile index :
        List.of(
            segment.offsetIndex().file(),
            segment.timeIndex().file(),
            segment.transactionIndex().file())) {
      var _ = BadSectors.replace(disk, index.path());
      var _ = LostWrites.rewrite(disk, index.path(), 0, LogFiles.sizeOf(disk, index.path()));
    }
  }
}
