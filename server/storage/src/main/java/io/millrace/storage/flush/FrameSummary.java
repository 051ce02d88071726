package io.millrace.storage.flush;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Describes the entries of a [JournalFrame] without their data. Later frames and the [JournalHead]
/// carry it, so that a replay knows what an unreadable frame held.
///
/// Format: the size of all that follows the checksum, its CRC32C, sequence number, checkpoint
/// generation, number of the file (1 byte), position in the file, last invalidation; then the
/// items. An item is the header of the entry, the offset after its last record, and the CRC32C of
/// its data.
///
/// @param file the number of the file that holds the frame
/// @param lastInvalidation the sequence number of the last earlier frame with an invalidation; 0 if
///   there is none
public record FrameSummary(
    long sequence,
    long checkpointGeneration,
    int file,
    int position,
    long lastInvalidation,
    List<Item> items) {
  private static final int CHECKED_FROM = 8;
  private static final int HEADER_BYTES = CHECKED_FROM + 8 + 8 + 1 + 4 + 8;
  private static final int ITEM_SUFFIX_BYTES = 8 + 4;

  /// One entry of the frame.
  ///
  /// @param place where the data belongs
  /// @param dataPosition the position of the data in the journal's file
  /// @param nextOffset the offset after the last record of the data
  public record Item(JournalFrame.Place place, long dataPosition, long nextOffset, int checksum) {
    /// Returns the bytes of a file at `from` if they are the data of this entry; otherwise null.
    public @Nullable ByteBuffer dataIn(Disk.File file, long from) throws IOException {
      ByteBuffer data = ByteBuffer.allocate(place.size());
      file.read(data, from);
      return !data.hasRemaining() && checksumOf(data.flip()) == checksum ? data : null;
    }
  }

  static int checksumOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  /// Reads consecutive summaries, up to the first that is cut off or damaged.
  static List<FrameSummary> readAll(ByteBuffer bytes) {
    List<FrameSummary> all = new ArrayList<>();
    ByteBuffer in = bytes.slice();
    while (in.remaining() >= HEADER_BYTES) {
      int size = in.getInt();
      int checksum = in.getInt();
      if (size < HEADER_BYTES - CHECKED_FROM
          || size > in.remaining()
          || checksumOf(in.slice(in.position(), size)) != checksum) {
        break;
      }
      all.add(read(in.slice(in.position(), size)));
      in.position(in.position() + size);
    }
    return all;
  }

  private static FrameSummary read(ByteBuffer in) {
    long sequence = in.getLong();
    long generation = in.getLong();
    int file = in.get();
    int position = in.getInt();
    long lastInvalidation = in.getLong();
    List<Item> items = new ArrayList<>();
    long next = (long) position + JournalFrame.PREFIX_BYTES;
    while (in.hasRemaining()) {
      int start = in.position();
      JournalFrame.Place place = JournalFrame.Place.read(in);
      next += in.position() - start;
      items.add(new Item(place, next, in.getLong(), in.getInt()));
      next += Math.max(0, place.size());
    }
    return new FrameSummary(sequence, generation, file, position, lastInvalidation, items);
  }

  /// The items of a frame that is being built.
  static final class Items {
    private final CRC32C crc = new CRC32C();
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    void clear() {
      bytes.clear();
    }

    /// The size of the frame's summary.
    int summaryBytes() {
      return HEADER_BYTES + bytes.position();
    }

    /// Adds the entry that begins at `start`, and whose data begins at the frame's position. Moves
    /// that position past the data.
    void add(ByteBuffer frame, int start, int size, long nextOffset) {
      int headerBytes = frame.position() - start;
      bytes = withRoom(bytes, headerBytes + ITEM_SUFFIX_BYTES);
      bytes
          .put(bytes.position(), frame, start, headerBytes)
          .position(bytes.position() + headerBytes);
      crc.reset();
      crc.update(frame.limit(frame.position() + size));
      frame.limit(frame.capacity());
      bytes.putLong(nextOffset).putInt((int) crc.getValue());
    }

    long[] nextOffsets(int count) {
      ByteBuffer in = bytes.duplicate().flip();
      long[] offsets = new long[count];
      for (int i = 0; i < count; i++) {
        var _ = JournalFrame.Place.read(in);
        offsets[i] = in.getLong(in.position());
        in.position(in.position() + ITEM_SUFFIX_BYTES);
      }
      return offsets;
    }
  }

  private static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
    return buffer.remaining() >= bytes
        ? buffer
        : ByteBuffer.allocate(2 * (buffer.position() + bytes)).put(buffer.flip());
  }

  /// Keeps the summaries of the last frames, the newest first.
  static final class History {
    private ByteBuffer written = ByteBuffer.allocate(0);
    private ByteBuffer next = ByteBuffer.allocate(0);

    /// The summaries of the frames that were written. The last one may be cut off.
    ByteBuffer bytes() {
      return written.duplicate();
    }

    /// The size of the summary of the last frame that was written.
    int newestBytes() {
      return written.hasRemaining() ? CHECKED_FROM + written.getInt(0) : 0;
    }

    /// Adds the summary of a frame that was written.
    void commit(
        Items items,
        long sequence,
        long checkpointGeneration,
        int file,
        int position,
        long lastInvalidation) {
      next = withRoom(next.clear(), items.summaryBytes() + Disk.DIRECT_BLOCK_BYTES);
      next.position(HEADER_BYTES).put(items.bytes.duplicate().flip());
      int size = next.position() - CHECKED_FROM;
      next.putInt(0, size)
          .putLong(CHECKED_FROM, sequence)
          .putLong(CHECKED_FROM + 8, checkpointGeneration)
          .put(CHECKED_FROM + 16, (byte) file)
          .putInt(CHECKED_FROM + 17, position)
          .putLong(CHECKED_FROM + 21, lastInvalidation);
      next.putInt(4, checksumOf(next.slice(CHECKED_FROM, size)));
      // Older summaries only fill the padding of a frame, which is shorter than a block.
      int older = Math.min(written.limit(), Disk.DIRECT_BLOCK_BYTES);

      ByteBuffer spare = written;
      written = next.put(spare.slice(0, older)).flip();
      next = spare;
    }
  }
}
