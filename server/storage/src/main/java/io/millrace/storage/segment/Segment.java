package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.log.SegmentSwap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A part of a log: the batches from its base offset to the base offset of the next segment, in one
/// file, with its indexes.
///
/// Written under the lock of the log only. Readers take no lock: they see an end (next offset and
/// size) that was published after the bytes before it.
public final class Segment {
  private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

  private static final long UNSIGNED_INT = 0xffff_ffffL;

  private final long baseOffset;
  private final SegmentFile file;
  private volatile long createdMs;

  /// Set only while no record has a timestamp. It is not stored.
  private volatile long appendedMs;

  /// Whether the segment was found without a record of its age, so that `createdMs` may be the time
  /// of a restart.
  private boolean isAgeUnknown;

  private volatile OffsetIndex offsetIndex;
  private volatile TimeIndex timeIndex;
  private volatile TransactionIndex transactionIndex;

  /// The next offset, relative to the base offset, in the upper half, and the size in bytes in the
  /// lower half. Packing them lets readers see a consistent pair.
  private volatile long end;

  private volatile long maxTimestamp;
  private volatile long offsetOfMaxTimestamp;

  /// The time of the first batch, from which `segment.ms` counts; -1 if there is none.
  private volatile long firstTimestamp;

  private int bytesSinceIndexEntry;

  private final RecentWrites recentWrites = new RecentWrites();
  private final VerifiedRanges verified = new VerifiedRanges();

  /// The end of the last write that had a batch from which compaction has removed records.
  private volatile int compactedEnd;

  /// Written by the compactor only.
  private volatile @Nullable SegmentAges ages;

  /// Whether the segment is sealed and completely on stable storage, with its name.
  private boolean isDurable;

  private volatile boolean isReplaced;

  private boolean isNameDurable;

  /// Whether a write that hit a full disk left partial data after the end of the segment.
  private boolean isTooLong;

  private Segment(Disk disk, Path directory, SegmentState state, long nextOffset) {
    this.baseOffset = state.baseOffset();
    this.createdMs = state.createdMs();
    this.file = new SegmentFile(disk, directory, baseOffset);
    SegmentState.IndexEntries entries = state.indexEntries();
    this.offsetIndex = new OffsetIndex(disk, directory, baseOffset, entries.offsets());
    this.timeIndex = new TimeIndex(disk, directory, baseOffset, entries.times());
    this.transactionIndex =
        new TransactionIndex(
            disk, directory, baseOffset, entries.transactions(), entries.transactionChecksum());
    // The next segment may begin further on than this one can reach, as in logs that Kafka
    // compacts.
    this.end = pack(Math.min(nextOffset - baseOffset, Integer.MAX_VALUE + 1L), state.sizeInBytes());
    this.maxTimestamp = state.maxTimestamp();
    this.offsetOfMaxTimestamp = state.offsetOfMaxTimestamp();
    this.firstTimestamp = state.firstTimestamp();
    // When content is flushed, the name is flushed after it. An empty file may have seen neither.
    this.isNameDurable = state.sizeInBytes() > 0;
  }

  /// Creates a new segment and its file.
  public static Segment create(Disk disk, Path directory, long baseOffset, long nowMs)
      throws IOException {
    Segment segment =
        new Segment(disk, directory, SegmentState.unread(baseOffset, nowMs, 0), baseOffset);
    segment.file.create();
    return segment;
  }

  /// A segment whose file and index files are as `state` says.
  public static Segment existing(Disk disk, Path directory, SegmentState state, long nextOffset) {
    Segment segment = new Segment(disk, directory, state, nextOffset);
    segment.isAgeUnknown = state.sizeInBytes() == 0;
    return segment;
  }

  /// Creates a segment that will replace others. Until [#takeName], its files have temporary names,
  /// which recovery deletes.
  public static Segment replacement(Disk disk, Path directory, long baseOffset, long createdMs)
      throws IOException {
    Segment segment =
        new Segment(disk, directory, SegmentState.unread(baseOffset, createdMs, 0), baseOffset);
    segment.file.begin(LogNames.CLEANED);
    segment.offsetIndex.file().begin(LogNames.CLEANED);
    segment.timeIndex.file().begin(LogNames.CLEANED);
    segment.transactionIndex.file().begin(LogNames.CLEANED);
    disk.delete(segment.file.path()); // left by an aborted compaction
    segment.file.create();
    return segment;
  }

  /// Renames the files of a replacement to their final names. The data file comes last: as long as
  /// it has its old name, recovery repeats all of this ([SegmentSwap]).
  public void takeName() throws IOException {
    offsetIndex.file().end(LogNames.CLEANED);
    timeIndex.file().end(LogNames.CLEANED);
    transactionIndex.file().end(LogNames.CLEANED);
    file.end(LogNames.CLEANED);
  }

  private static long pack(long relativeNextOffset, int size) {
    return relativeNextOffset << 32 | size;
  }

  public long baseOffset() {
    return baseOffset;
  }

  public SegmentFile file() {
    return file;
  }

  public VerifiedRanges verified() {
    return verified;
  }

  public OffsetIndex offsetIndex() {
    return offsetIndex;
  }

  public TimeIndex timeIndex() {
    return timeIndex;
  }

  public TransactionIndex transactionIndex() {
    return transactionIndex;
  }

  /// Replaces a transaction index that is wrong.
  public void replaceTransactionIndex(TransactionIndex rebuilt) {
    transactionIndex = rebuilt;
  }

  /// The next offset and the size at one moment, for [#nextOffset(long)] and [#sizeInBytes(long)].
  public long end() {
    return end;
  }

  public long nextOffset(long ofEnd) {
    return baseOffset + (ofEnd >>> 32);
  }

  public static int sizeInBytes(long ofEnd) {
    return (int) (ofEnd & UNSIGNED_INT);
  }

  public int sizeInBytes() {
    return sizeInBytes(end);
  }

  /// The maximum timestamp, -1 if no batch has one.
  public long maxTimestamp() {
    return maxTimestamp;
  }

  /// The last offset of the batch that has the maximum timestamp.
  public long offsetOfMaxTimestamp() {
    return offsetOfMaxTimestamp;
  }

  /// The timestamp that retention uses: the maximum one, or the time of the last append if no
  /// record has a timestamp.
  public long retentionTimestamp() {
    return maxTimestamp >= 0 ? maxTimestamp : Math.max(createdMs, appendedMs);
  }

  /// Notes that the last append may have been as late as `wallMs`.
  public void noteAppended(long wallMs) {
    if (maxTimestamp < 0) {
      appendedMs = Math.max(appendedMs, wallMs);
    }
  }

  /// When the segment was created, or the timestamp of its first batch if that is earlier. No
  /// record has waited in it for longer.
  public long oldestMs() {
    return firstTimestamp >= 0 ? Math.min(firstTimestamp, createdMs) : createdMs;
  }

  public long createdMs() {
    return createdMs;
  }

  /// The ages that the compactor found in the sealed segment; null if it has not scanned it.
  public @Nullable SegmentAges ages() {
    return ages;
  }

  public void setAges(SegmentAges found) {
    ages = found;
  }

  public boolean isDurable() {
    return isDurable;
  }

  public void markDurable() {
    isDurable = true;
  }

  /// Whether this segment is being replaced. The result of flushing it no longer applies to the
  /// log.
  public boolean isReplaced() {
    return isReplaced;
  }

  public void markReplaced() {
    isReplaced = true;
  }

  public boolean isNameDurable() {
    return isNameDurable;
  }

  public void markNameDurable() {
    isNameDurable = true;
  }

  /// Whether `offset`, relative to the base offset, fits into the four bytes of an index entry.
  public boolean canHold(long offset) {
    return offset - baseOffset <= Integer.MAX_VALUE;
  }

  /// Whether the file can be appended to. Linux has to read its last block for that.
  public boolean isEndReadable() {
    try {
      return sizeInBytes() == 0 || file.readFully(ByteBuffer.allocate(1), sizeInBytes() - 1);
    } catch (IOException e) {
      return false; // Readers and the scrubber report the damage.
    }
  }

  /// Whether the next append, which has `bytes` bytes, ends at `lastOffset` and has `timestamp`,
  /// needs a new segment. `jitterMs` is subtracted from `segment.ms`.
  public boolean mustRoll(
      LogConfig.Segments config,
      long jitterMs,
      int bytes,
      long lastOffset,
      long timestamp,
      long nowMs) {
    int size = sizeInBytes();
    if (size == 0) {
      return !canHold(lastOffset);
    }
    long age = firstTimestamp >= 0 ? timestamp - firstTimestamp : nowMs - createdMs;
    return size > config.bytes() - bytes
        || age > config.ms() - jitterMs
        || offsetIndex.isFull(config.indexBytes())
        || timeIndex.isFull(config.indexBytes())
        || !canHold(lastOffset);
  }

  /// Writes whole batches at the end of the file, without changing the position of `batches`. They
  /// become part of the segment by [#add], one after the other. If there is no space for all of
  /// them, the file is truncated back to the end of the segment.
  public void write(ByteBuffer batches, long nowNanos) throws IOException {
    write(batches, nowNanos, null, CacheUse.PAGE_CACHE);
  }

  /// Like [#write(ByteBuffer, long)], but leaves the batches in memory for `writer`, if there is
  /// one.
  public void write(ByteBuffer batches, long nowNanos, @Nullable WriteBehind writer, CacheUse cache)
      throws IOException {
    int position = batches.position();
    recentWrites.note(sizeInBytes(), nowNanos);
    isAgeUnknown = false;
    if (isCompacted(batches)) {
      compactedEnd = sizeInBytes() + batches.remaining();
    }
    if (writer != null
        && !isTooLong
        && writer.isOpen()
        && file.buffer(batches, sizeInBytes(), writer, cache)) {
      return;
    }
    file.drain();
    Disk.File open = file.acquire();
    try {
      cutBack(open);
      open.write(batches, sizeInBytes());
    } catch (DiskFullException e) {
      isTooLong = true;
      cutBackIfPossible(open);
      throw e;
    } finally {
      batches.position(position);
      file.release();
    }
  }

  private static boolean isCompacted(ByteBuffer batches) {
    int at = batches.position();
    while (at <= batches.limit() - BatchHeader.SIZE && BatchHeader.isPlausible(batches, at, 0)) {
      if (BatchHeader.recordCount(batches, at) <= BatchHeader.lastOffsetDelta(batches, at)) {
        return true;
      }
      at += (int) BatchHeader.sizeInBytes(batches, at);
    }
    return false;
  }

  private void cutBack(Disk.File open) throws IOException {
    if (isTooLong) {
      open.truncate(sizeInBytes());
      isTooLong = false;
    }
  }

  /// Some file systems need space even to truncate. Then it is retried before the next write.
  private void cutBackIfPossible(Disk.File open) throws IOException {
    try {
      cutBack(open);
    } catch (DiskFullException e) {
      isTooLong = true;
    }
  }

  /// Whether it has had an append within the last minute.
  public boolean isBeingWritten(long nowNanos) {
    return recentWrites.areGoingOn(nowNanos);
  }

  /// The position from which all batches are recently written and have all their records, so that
  /// readers need not check them.
  public int recentFrom(long nowNanos) {
    return Math.max(Math.min(recentWrites.from(nowNanos), file.bufferedFrom()), compactedEnd);
  }

  /// Adds the next batch that was written to the file. Indexes it if `indexIntervalBytes` have
  /// passed since the last index entry.
  public void add(int batchBytes, long lastOffset, long batchMaxTimestamp, int indexIntervalBytes)
      throws IOException {
    int position = sizeInBytes();
    if (position == 0) {
      firstTimestamp = batchMaxTimestamp;
      if (isAgeUnknown) {
        createdMs = oldestMs(); // or each crash would reset the segment's age
      }
    }
    if (batchMaxTimestamp > maxTimestamp) {
      offsetOfMaxTimestamp = lastOffset;
      maxTimestamp = batchMaxTimestamp;
    }
    if (bytesSinceIndexEntry > indexIntervalBytes) {
      offsetIndex.append(lastOffset, position);
      timeIndex.appendIfLater(maxTimestamp, offsetOfMaxTimestamp);
      bytesSinceIndexEntry = 0;
    }
    bytesSinceIndexEntry += batchBytes;
    end = pack(lastOffset + 1 - baseOffset, position + batchBytes);
  }

  /// Gives the next batch an index entry.
  void indexNextBatch() {
    bytesSinceIndexEntry = Integer.MAX_VALUE;
  }

  /// Completes the time index and writes the indexes to their files. Nothing is appended after
  /// that.
  public void seal() throws IOException {
    file.drain();
    if (isTooLong) {
      truncateFile(sizeInBytes());
      isTooLong = false;
    }
    if (maxTimestamp >= 0) {
      timeIndex.appendIfLater(maxTimestamp, offsetOfMaxTimestamp);
    }
    offsetIndex.file().writeAll();
    timeIndex.file().writeAll();
    transactionIndex.file().writePending();
  }

  /// Writes the index entries that are only in memory.
  public void writeIndexes() throws IOException {
    offsetIndex.file().writePending();
    timeIndex.file().writePending();
    transactionIndex.file().writePending();
  }

  /// Makes the content durable, and the indexes of a sealed segment too.
  public void force(boolean isSealed) throws IOException {
    file.force();
    if (isSealed) {
      offsetIndex.file().force();
      timeIndex.file().force();
      if (transactionIndex.file().count() > 0) {
        transactionIndex.file().force();
      }
    }
  }

  /// Rebuilds the offset and time indexes from the headers of the batches. Returns the position up
  /// to which the headers could be read: the size of the segment, if all is well.
  public int rebuildIndexes(Disk disk, Path directory, int indexIntervalBytes, boolean isSealed)
      throws IOException {
    offsetIndex.file().delete();
    timeIndex.file().delete();
    OffsetIndex newOffsets = new OffsetIndex(disk, directory, baseOffset, 0);
    TimeIndex newTimes = new TimeIndex(disk, directory, baseOffset, 0);
    IndexBuilder builder = new IndexBuilder(newOffsets, newTimes, indexIntervalBytes);
    int size = sizeInBytes();
    Disk.File open = file.acquire();
    int stop;
    try {
      stop =
          new SegmentScanner(PartlyReadableFile.of(disk, open, file.path()), size)
              .scan(0, size, baseOffset, false, builder);
    } finally {
      file.release();
    }
    offsetIndex = newOffsets;
    timeIndex = newTimes;
    bytesSinceIndexEntry = 0;
    if (isSealed) {
      sealIfPossible();
    }
    return stop;
  }

  /// If the disk is full, the rebuilt indexes stay in memory, and the next start rebuilds them
  /// again.
  private void sealIfPossible() throws IOException {
    try {
      seal();
    } catch (DiskFullException e) {
      LOG.debug("no space for the indexes of {}", file.path(), e);
    }
  }

  /// Truncates the file only. The caller updates the rest of the state.
  public void truncateFile(int size) throws IOException {
    file.truncate(size);
  }

  /// Renames the files, so that a restart does not mistake them for a segment.
  public void rename(String addition) throws IOException {
    file.rename(addition);
    offsetIndex.file().rename(addition);
    timeIndex.file().rename(addition);
    transactionIndex.file().rename(addition);
  }

  public void deleteFiles() throws IOException {
    file.retire();
    file.delete();
    offsetIndex.file().delete();
    timeIndex.file().delete();
    transactionIndex.file().delete();
  }

  /// The state for a checkpoint.
  public SegmentState state() {
    return new SegmentState(
        baseOffset,
        sizeInBytes(),
        maxTimestamp,
        offsetOfMaxTimestamp,
        firstTimestamp,
        createdMs,
        new SegmentState.IndexEntries(
            offsetIndex.file().count(),
            timeIndex.file().count(),
            transactionIndex.file().count(),
            transactionIndex.checksum()));
  }

  @Override
  public String toString() {
    return LogNames.file(baseOffset, LogNames.LOG);
  }
}
