package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.file.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads the batches of a sealed segment whole, one after the other. A [SegmentScanner] verifies
/// them first, because no checksum covers their lengths, offsets and epochs. Used by one task,
/// which closes it.
public final class SegmentBatches implements Closeable {
  /// The largest batch that compaction reads. It holds the batch, and builds a copy.
  private static final int MAX_COMPACTED_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 1, Integer.MAX_VALUE);

  private static final int WINDOW_BYTES = 1 << 20;

  private final Segment segment;
  private final Disk.File file;
  private final int size;
  private final SegmentScanner scanner;
  private final BatchCursor batch = new BatchCursor();
  private ByteBuffer window;
  private boolean isToCompact;

  /// The position in the file at which the window begins.
  private int windowPosition;

  private int nextPosition;

  /// Where the verified batches end, and the lowest offset that the next one may have.
  private int verifiedPosition;

  private long verifiedOffset;

  public SegmentBatches(Segment segment) throws IOException {
    this(segment, LeaderEpochs.NONE);
  }

  /// @param epochs those of the segment's log
  public SegmentBatches(Segment segment, LeaderEpochs epochs) throws IOException {
    this.segment = segment;
    this.size = segment.sizeInBytes();
    this.window = ByteBuffer.allocate(Math.clamp(size, BatchHeader.SIZE, WINDOW_BYTES)).limit(0);
    this.verifiedOffset = segment.baseOffset();
    this.file = segment.file().acquirePartlyReadable();
    this.scanner = new SegmentScanner(file, size).within(epochs, segment.nextOffset(segment.end()));
  }

  /// Like the constructor. [#next] throws an [InvalidBatchException] at a batch that is too large.
  public static SegmentBatches toCompact(Segment segment, LeaderEpochs epochs) throws IOException {
    SegmentBatches batches = new SegmentBatches(segment, epochs);
    batches.isToCompact = true;
    return batches;
  }

  /// Throws an [InvalidBatchException] if a batch of this size cannot be compacted.
  public static void requireCompactable(int batchBytes) {
    if (batchBytes > MAX_COMPACTED_BYTES) {
      throw new InvalidBatchException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the batch has %d bytes; a compacted topic allows %d, an eighth of the broker's heap (--heap)"
              .formatted(batchBytes, MAX_COMPACTED_BYTES));
    }
  }

  /// Moves to the next batch. Returns false after the last one.
  ///
  /// Throws [DamagedBatchException] if there is no valid one.
  public boolean next() throws IOException {
    if (nextPosition == size) {
      return false;
    }
    if (nextPosition == verifiedPosition) {
      verifyAhead();
    }
    batch.wrap(window);
    BatchStatus status = batch.moveTo(nextPosition - windowPosition);
    while (status == BatchStatus.INCOMPLETE || status == BatchStatus.END) {
      int wanted = status == BatchStatus.END ? BatchHeader.SIZE : batch.requiredBytes();
      if (wanted > verifiedPosition - nextPosition) {
        throw damaged();
      }
      fill(wanted);
      status = batch.wrap(window).moveTo(0);
    }
    if (status != BatchStatus.COMPLETE || !batch.isCrcValid()) {
      throw damaged();
    }
    nextPosition += batch.sizeInBytes();
    return true;
  }

  private void verifyAhead() throws IOException {
    verifiedPosition =
        scanner.scan(
            nextPosition,
            size,
            verifiedOffset,
            true,
            (_, _, position, _) -> position - nextPosition < WINDOW_BYTES);
    verifiedOffset = scanner.expectedOffset();
    if (verifiedPosition == nextPosition) {
      throw damaged();
    }
  }

  /// Fills the window from the next position on, with at least `wanted` bytes.
  private void fill(int wanted) throws IOException {
    if (window.capacity() < wanted) {
      if (isToCompact) {
        requireCompactable(wanted);
      }
      window = ByteBuffer.allocate(wanted);
    }
    window.clear().limit(Math.min(window.capacity(), size - nextPosition));
    file.read(window, nextPosition);
    if (window.hasRemaining()) {
      throw damaged();
    }
    window.flip();
    windowPosition = nextPosition;
  }

  private DamagedBatchException damaged() {
    return new DamagedBatchException(segment, nextPosition);
  }

  /// The current batch. Its bytes are valid until the next call of [#next].
  public BatchCursor batch() {
    return batch;
  }

  /// Whether the current batch is the last one of the segment.
  public boolean isAtLast() {
    return nextPosition == size;
  }

  @Override
  public void close() {
    segment.file().release();
  }
}
