package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.protocol.RecordData;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.ConsumerReads;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Whole batches in a segment's file, for a fetch response. They are one range of the file, unless
/// [ConsumerReads] has left some out. The receiver closes the slice. Until then the file stays
/// open, even if the segment is deleted meanwhile.
public final class LogSlice implements RecordData, Closeable {
  /// The number of bytes read to examine the first batches.
  private static final int HEADS_BYTES = 4096;

  /// Less is copied, so that it shares a write to the socket with other partitions.
  private static final int MIN_SENDFILE_BYTES = 16 << 10;

  private static final LogSlice NONE = new LogSlice(null, null, List.of(), 0, false, false);

  /// Consecutive batches in the file.
  public record Range(int position, int sizeInBytes) {}

  /// The file that [#close] releases.
  private final AtomicReference<@Nullable SegmentFile> owner;

  private final Disk.@Nullable File file;
  private final List<Range> ranges;
  private final int sizeInBytes;
  private final long endOffset;
  private final boolean isCut;
  private final boolean isSparse;

  private LogSlice(
      @Nullable SegmentFile owner,
      Disk.@Nullable File file,
      List<Range> ranges,
      long endOffset,
      boolean isCut,
      boolean isSparse) {
    this.owner = new AtomicReference<>(owner);
    this.file = file;
    this.ranges = ranges;
    int size = 0;
    for (Range range : ranges) {
      size += range.sizeInBytes();
    }
    this.sizeInBytes = size;
    this.endOffset = endOffset;
    this.isCut = isCut;
    this.isSparse = isSparse;
  }

  /// A slice of a file that was acquired for it.
  public static LogSlice of(
      SegmentFile owner,
      Disk.File file,
      Range range,
      long endOffset,
      boolean isCut,
      boolean isSparse) {
    return new LogSlice(owner, file, List.of(range), endOffset, isCut, isSparse);
  }

  /// A slice of batches in memory, which other data follows.
  public static LogSlice inMemory(ByteBuffer batches, long endOffset, boolean isSparse) {
    return new LogSlice(
        null,
        new MemoryFile(batches),
        List.of(new Range(0, batches.remaining())),
        endOffset,
        true,
        isSparse);
  }

  /// Returns this slice for a reader that stops at `bound`: it is cut only if it ends before. The
  /// result takes over the file.
  public LogSlice endingAt(long bound) {
    return new LogSlice(
        owner.getAndSet(null), file, ranges, endOffset, endOffset < bound, isSparse);
  }

  /// Returns a slice of some parts of this one. It takes over the file.
  public LogSlice narrowTo(List<Range> parts, boolean hasMoreBehind) {
    return new LogSlice(owner.getAndSet(null), file, parts, endOffset, hasMoreBehind, false);
  }

  /// The same batches in another file, which has nothing else.
  LogSlice copiedTo(MemoryFile copy) {
    return new LogSlice(null, copy, List.of(new Range(0, sizeInBytes)), endOffset, isCut, isSparse);
  }

  /// A slice without bytes and without a file.
  public static LogSlice none() {
    return NONE;
  }

  /// The open file. Must not be called when [#sizeInBytes] is 0.
  public Disk.File file() {
    Disk.File open = file;
    if (open == null) {
      throw new IllegalStateException("a slice without bytes has no file");
    }
    return open;
  }

  /// The position in the file at which the slice begins.
  public long position() {
    return ranges.isEmpty() ? 0 : ranges.getFirst().position();
  }

  /// The parts of the file that the slice consists of, in order.
  public List<Range> ranges() {
    return ranges;
  }

  /// Whether a batch may have no record at or after the requested offset.
  public boolean isSparse() {
    return isSparse;
  }

  @Override
  public int sizeInBytes() {
    return sizeInBytes;
  }

  @Override
  public void sendTo(Sink sink) throws IOException {
    SegmentFile held = owner.get();
    int bufferedFrom = held == null ? 0 : held.bufferedFrom();
    for (Range range : ranges) {
      int inFile = Math.clamp((long) bufferedFrom - range.position(), 0, range.sizeInBytes());
      int sent = inFile < MIN_SENDFILE_BYTES ? 0 : inFile;
      if (sent > 0) {
        sink.send(file(), range.position(), sent);
      }
      if (sent < range.sizeInBytes()) {
        sink.copy(file(), range.position() + (long) sent, range.sizeInBytes() - (long) sent);
      }
    }
  }

  /// An offset above all records of the slice, not necessarily the lowest one.
  public long endOffset() {
    return endOffset;
  }

  /// Whether more data follows the slice, because the size limit or the end of a segment ended it.
  public boolean isCut() {
    return isCut;
  }

  /// A summary of the headers of some batches.
  ///
  /// @param firstTimestamp the time of the newest record in the first of them that is no marker of
  ///   a transaction, in milliseconds since the epoch; -1 if there is none
  public record Heads(long firstTimestamp, int batches, long records) {
    /// The average, rounded; 0 without a batch.
    public int recordsPerBatch() {
      return batches == 0 ? 0 : (int) Math.max(1, Math.round((double) records / batches));
    }
  }

  /// Reads the headers of the first batches: at least one, and more if they are small.
  public Heads heads() throws IOException {
    int firstBytes = ranges.isEmpty() ? 0 : ranges.getFirst().sizeInBytes();
    ByteBuffer start = ByteBuffer.allocate(Math.min(firstBytes, HEADS_BYTES));
    while (start.hasRemaining() && file().read(start, position() + start.position()) >= 0) {
      // keep reading
    }
    long firstTimestamp = -1;
    int batches = 0;
    long records = 0;
    long at = 0;
    while (at + BatchHeader.SIZE <= start.position()) {
      if (firstTimestamp == -1 && !BatchHeader.isControl(start, (int) at)) {
        firstTimestamp = BatchHeader.maxTimestamp(start, (int) at);
      }
      records += BatchHeader.recordCount(start, (int) at);
      batches++;
      at += BatchHeader.sizeInBytes(start, (int) at);
    }
    return new Heads(firstTimestamp, batches, records);
  }

  /// Releases the file. The slice must not be used any more. Closing it again does nothing.
  @Override
  public void close() {
    SegmentFile held = owner.getAndSet(null);
    if (held != null) {
      held.release();
    } else if (file instanceof MemoryFile memory) {
      memory.close();
    }
  }
}
