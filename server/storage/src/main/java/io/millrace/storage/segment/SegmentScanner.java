package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Reads the batches of a segment's file: either all of it, to check the checksums, or only the
/// headers. Not for concurrent use.
public final class SegmentScanner {
  /// The read size for header scans. It fits the header of one large batch, or several small
  /// batches.
  private static final int HEADER_CHUNK = 2 << 10;

  private static final int DATA_CHUNK = 256 << 10;

  /// A search for a valid batch reads at most this many times the size of the file.
  private static final long MAX_REREADS = 8;

  /// Receives a valid batch, whose first byte is at `position` of the file. Its header is at `at`
  /// in `window`, and the rest of it too if it may be an [EndMarker].
  public interface Visitor {
    /// Returns whether to continue.
    boolean batch(ByteBuffer window, int at, int position, int sizeInBytes) throws IOException;
  }

  private final Disk.File file;
  private final int fileSize;
  private final CRC32C checksum = new CRC32C();
  private ByteBuffer window = ByteBuffer.allocate(HEADER_CHUNK).limit(0);
  private int windowPosition;

  /// No more than the header of a batch is read beyond the range of a scan.
  private int readAheadEnd;

  /// The number of bytes whose checksums were computed.
  private long checkedBytes;

  /// The lowest offset with which the next batch may begin.
  private long expectedOffset;

  /// The known offsets and leader epochs, for checking the fields that no checksum covers.
  private LeaderEpochs epochs = LeaderEpochs.NONE;

  private long endOffset = Long.MAX_VALUE;

  /// Scans the first `fileSize` bytes of a file.
  public SegmentScanner(Disk.File file, int fileSize) {
    this.file = file;
    this.fileSize = fileSize;
    this.readAheadEnd = fileSize;
  }

  /// Sets the known epochs and end of the log. Then a batch is valid only if it ends below
  /// `newEndOffset` and has no later leader epoch than the records at its offset.
  public SegmentScanner within(LeaderEpochs newEpochs, long newEndOffset) {
    epochs = newEpochs;
    endOffset = newEndOffset;
    return this;
  }

  /// Reads into this memory outside the heap. Reading into the heap would cost the JDK a second
  /// copy.
  public SegmentScanner using(ByteBuffer memory) {
    window = memory.clear().limit(0);
    return this;
  }

  private boolean isWithinLog(int at) {
    int epoch = epochs.epochAt(BatchHeader.baseOffset(window, at));
    return BatchHeader.lastOffset(window, at) < endOffset
        && (epoch < 0 || BatchHeader.leaderEpoch(window, at) <= epoch);
  }

  /// The offset after the last valid batch of a scan.
  public long expectedOffset() {
    return expectedOffset;
  }

  /// Visits the batches from position `from` on, where a batch begins. Continues as long as they
  /// are valid, their offsets ascend from `firstOffset`, and they end at or before `to`. Returns
  /// the position where the scan stopped: `to` if all is well, or the batch at which the visitor
  /// stopped.
  public int scan(int from, int to, long firstOffset, boolean verify, Visitor visitor)
      throws IOException {
    expectedOffset = firstOffset;
    readAheadEnd = (int) Math.min(fileSize, (long) to + BatchHeader.SIZE);
    try {
      return scan(from, to, verify, visitor);
    } finally {
      readAheadEnd = fileSize;
    }
  }

  private int scan(int from, int to, boolean verify, Visitor visitor) throws IOException {
    int position = from;
    while (position < to) {
      int size = validBatchAt(position, to, expectedOffset, verify);
      if (size == 0) {
        return position;
      }
      int at = position - windowPosition;
      long next = BatchHeader.lastOffset(window, at) + 1;
      if (verify && BatchHeader.baseOffset(window, at) > expectedOffset) {
        if (isContradicted(position + size, next)) {
          return position;
        }
        fill(position, BatchHeader.SIZE, DATA_CHUNK);
        at = position - windowPosition;
      }
      if (!visitor.batch(window, at, position, size)) {
        return position;
      }
      expectedOffset = next;
      position += size;
    }
    return position;
  }

  /// Whether the batch of `size` bytes at `position` has the checksum that its header names.
  public boolean isIntact(int position, int size) throws IOException {
    return fill(position, BatchHeader.SIZE, HEADER_CHUNK) && isCrcValid(position, size);
  }

  /// Whether the batch at `position` contradicts the one before it, by beginning below `next`. The
  /// checksum does not cover the offset of a batch, so a batch after a gap may have a wrong one.
  public boolean isContradicted(int position, long next) throws IOException {
    return fill(position, BatchHeader.SIZE, HEADER_CHUNK)
        && BatchHeader.isPlausible(window, position - windowPosition, expectedOffset)
        && BatchHeader.baseOffset(window, position - windowPosition) < next;
  }

  /// The size of the batch at `position`, 0 if there is no valid one that ends at or before `to`.
  private int validBatchAt(int position, int to, long minOffset, boolean verify)
      throws IOException {
    if (to - position < BatchHeader.SIZE
        || !fill(position, BatchHeader.SIZE, verify ? DATA_CHUNK : HEADER_CHUNK)
        || !BatchHeader.isPlausible(window, position - windowPosition, minOffset)) {
      return 0;
    }
    long size = BatchHeader.sizeInBytes(window, position - windowPosition);
    if (size > to - position || (verify && !isWithinLog(position - windowPosition))) {
      return 0;
    }
    if (verify && !isCrcValid(position, (int) size)) {
      return 0;
    }
    return !isEndMarker(position, size) || fill(position, (int) size, HEADER_CHUNK)
        ? (int) size
        : 0;
  }

  /// Whether the batch may hold the end marker of a transaction. Visitors see all of such a batch.
  private boolean isEndMarker(int position, long size) {
    int at = position - windowPosition;
    return size <= EndMarker.MAX_BYTES
        && BatchHeader.isControl(window, at)
        && BatchHeader.hasProducerId(window, at);
  }

  /// Checks the checksum of a batch. Large batches pass through the window in pieces; afterwards it
  /// holds the header again.
  private boolean isCrcValid(int position, int size) throws IOException {
    int expected = BatchHeader.crc(window, position - windowPosition);
    int end = position + size;
    // A batch that fits is brought in whole, so that its header need not be read again.
    if (size <= DATA_CHUNK && !fill(position, size, DATA_CHUNK)) {
      return false;
    }
    checksum.reset();
    for (int next = position + BatchHeader.CHECKED_FROM; next < end; ) {
      int piece = Math.min(end - next, DATA_CHUNK);
      if (!fill(next, Math.min(piece, BatchHeader.SIZE), DATA_CHUNK)) {
        return false;
      }
      int at = next - windowPosition;
      int available = Math.min(piece, window.limit() - at);
      checksum.update(window.slice(at, available));
      next += available;
    }
    checkedBytes += size;
    return (int) checksum.getValue() == expected && fill(position, BatchHeader.SIZE, HEADER_CHUNK);
  }

  /// Brings `size` bytes from `position` into the window; false if the file ends before.
  private boolean fill(int position, int size, int chunk) throws IOException {
    if (position >= windowPosition
        && (long) position + size <= (long) windowPosition + window.limit()) {
      return true;
    }
    if ((long) position + size > fileSize) {
      return false;
    }
    int wanted = Math.max(size, Math.min(chunk, readAheadEnd - position));
    if (window.capacity() < wanted) {
      window = ByteBuffer.allocate(wanted);
    } else if (position > windowPosition && position - windowPosition < window.limit()) {
      // The beginning of a batch is here already.
      window.position(position - windowPosition).compact();
    } else {
      window.clear();
    }
    int kept = window.position();
    int read = kept + Math.max(0, file.read(window.limit(wanted), (long) position + kept));
    window.limit(read);
    windowPosition = position;
    return read >= size;
  }

  /// Whether a valid batch with an offset of at least `minOffset` begins anywhere from `from` on.
  /// That distinguishes damage in the middle of a log from a torn end.
  ///
  /// If the bytes look like many large batches, the search could take very long. It then gives up
  /// and returns true, so that the bytes are quarantined rather than truncated.
  public boolean hasValidBatchFrom(int from, long minOffset) throws IOException {
    return search(from, from, from, minOffset) >= 0 || hasGivenUp();
  }

  /// The same after the invalid batch at `bad`.
  public boolean hasValidBatchAfter(int bad, long minOffset) throws IOException {
    return nextValidBatch(bad, minOffset) >= 0 || hasGivenUp();
  }

  private boolean hasGivenUp() {
    return checkedBytes > MAX_REREADS * fileSize;
  }

  /// The position of the first valid batch after the invalid one at `bad`, with an offset of at
  /// least `minOffset`; -1 if there is none.
  public int nextValidBatch(int bad, long minOffset) throws IOException {
    long next = bad;
    if (fileSize - bad >= BatchHeader.SIZE && fill(bad, BatchHeader.SIZE, DATA_CHUNK)) {
      int at = bad - windowPosition;
      long claimedEnd = bad + BatchHeader.sizeInBytes(window, at);
      next = BatchHeader.isPlausible(window, at, minOffset) ? claimedEnd : bad;
      if (claimedEnd > bad
          && claimedEnd < fileSize
          && validBatchAt((int) claimedEnd, fileSize, minOffset, true) > 0) {
        return (int) claimedEnd;
      }
    }
    return search(bad + 1, bad, next, minOffset);
  }

  /// Finds the first valid batch from `from` on. A record may contain whole batches. So one within
  /// the batch from `bad` to `claimedEnd` counts only if it proves that length wrong: the checksum
  /// holds for the bytes before it.
  private int search(int from, int bad, long claimedEnd, long minOffset) throws IOException {
    checkedBytes = 0;
    for (int position = from; position <= fileSize - BatchHeader.SIZE; position++) {
      if (!fill(position, BatchHeader.SIZE, DATA_CHUNK)) {
        return -1;
      }
      int at = position - windowPosition;
      if (window.get(at + 16) == RecordBatches.MAGIC
          && BatchHeader.isPlausible(window, at, minOffset)
          && BatchHeader.baseOffset(window, at) - minOffset <= Integer.MAX_VALUE) {
        if (validBatchAt(position, fileSize, minOffset, true) > 0
            && (position >= claimedEnd
                || (position - bad >= BatchHeader.SIZE && isIntact(bad, position - bad)))) {
          return position;
        }
        if (hasGivenUp()) {
          return -1;
        }
      }
    }
    return -1;
  }

  /// Whether there are only zeros from `from` on: the file had grown, but its bytes were not
  /// written.
  public boolean isZeroFrom(int from) throws IOException {
    for (int position = from; position < fileSize; position++) {
      if (!fill(position, 1, DATA_CHUNK) || window.get(position - windowPosition) != 0) {
        return false;
      }
    }
    return true;
  }
}
