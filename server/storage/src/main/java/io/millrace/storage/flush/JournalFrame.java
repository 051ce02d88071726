package io.millrace.storage.flush;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One write to a [Journal]: a header and entries.
///
/// Format: magic "MRJL", CRC32C of all that follows, size of the entries in bytes, sequence number
/// of the frame, generation of the last [DirectoryCheckpoint]; then the entries. An entry is the
/// name of the log's directory (with its length in two bytes), the base offset of the segment, a
/// position in its file, the number of bytes, and the bytes. With [#FORGOTTEN] for the number,
/// there are no bytes, and the entry invalidates all earlier entries for the log's segments below
/// the base offset.
///
/// A frame is padded to whole blocks by an entry with an empty name, which belongs to no log.
public final class JournalFrame {
  static final int HEADER_BYTES = 4 + 4 + 4 + 8 + 8;
  private static final int MAGIC = 0x4d524a4c;
  private static final int CHECKED_FROM = 8;
  private static final int FORGOTTEN = -1;

  private static final int ENTRY_BYTES = 2 + 8 + 4 + 4;
  private static final int INITIAL_BYTES = 64 << 10;
  private static final byte[] PADDING = new byte[Disk.DIRECT_BLOCK_BYTES];
  private static final ByteBuffer NO_NAME = ByteBuffer.allocate(0);

  private final int capacity;
  private final int blockBytes;
  private ByteBuffer buffer;

  /// A frame of at most `capacity` bytes, which is a multiple of `blockBytes`.
  JournalFrame(int capacity, int blockBytes) {
    this.capacity = capacity;
    this.blockBytes = blockBytes;
    this.buffer = aligned(Math.min(capacity, INITIAL_BYTES), blockBytes);
  }

  /// Allocates memory that direct IO accepts.
  static ByteBuffer aligned(int size, int blockBytes) {
    return ByteBuffer.allocateDirect(size + 2 * blockBytes).alignedSlice(blockBytes).slice(0, size);
  }

  public static ByteBuffer nameOf(Path directory) {
    return ByteBuffer.wrap(
        String.valueOf(directory.getFileName()).getBytes(StandardCharsets.UTF_8));
  }

  void clear() {
    buffer.clear().position(HEADER_BYTES);
  }

  /// Adds the unflushed data of a log. Returns false if it does not fit, or if the log was
  /// truncated or closed meanwhile.
  boolean put(Unflushed end) {
    int start = buffer.position();
    int size = end.sizeInBytes();
    Segment segment = end.end().segment();
    if (end.term().isOver() || segment.isReplaced() || !tryReserve(end.name().remaining() + size)) {
      return false;
    }
    int position = end.begin().position();
    putEntry(end.name(), segment.baseOffset(), position, size);
    if (read(segment, position, size)) {
      return true;
    }
    buffer.position(start);
    return false;
  }

  /// Makes space for an entry with `bytes` of name and data, and for the padding entry.
  private boolean tryReserve(int bytes) {
    int needed = buffer.position() + ENTRY_BYTES + bytes + ENTRY_BYTES;
    if (needed > capacity) {
      return false;
    }
    if (needed > buffer.capacity()) {
      int size = Math.min(capacity, 2 * Integer.highestOneBit(needed));
      buffer = aligned(size, blockBytes).put(buffer.flip());
    }
    return true;
  }

  private boolean read(Segment segment, int position, int size) {
    buffer.limit(buffer.position() + size);
    try {
      return segment.file().readFully(buffer, position);
    } catch (IOException e) {
      return false; // forcing the segment hits the same error, and handles it
    } finally {
      buffer.limit(buffer.capacity());
    }
  }

  /// Adds an entry that invalidates earlier entries for the log's segments below `end`.
  void putForgotten(Path directory, long end) {
    putEntry(nameOf(directory), end, 0, FORGOTTEN);
  }

  private void putEntry(ByteBuffer name, long baseOffset, int position, int size) {
    int length = name.remaining();
    buffer.putShort((short) length);
    buffer.put(buffer.position(), name, 0, length).position(buffer.position() + length);
    buffer.putLong(baseOffset).putInt(position).putInt(size);
  }

  /// The whole frame, to be written.
  ByteBuffer finish(long sequence, long checkpointGeneration) {
    if (buffer.position() % blockBytes != 0) {
      int padding = Math.floorMod(-(buffer.position() + ENTRY_BYTES), blockBytes);
      putEntry(NO_NAME, 0, 0, padding);
      buffer.put(PADDING, 0, padding);
    }
    int end = buffer.position();
    buffer
        .putInt(0, MAGIC)
        .putInt(8, end - HEADER_BYTES)
        .putLong(12, sequence)
        .putLong(20, checkpointGeneration);
    buffer.putInt(4, checksum(buffer, end));
    return buffer.flip();
  }

  private static int checksum(ByteBuffer frame, int end) {
    CRC32C crc = new CRC32C();
    crc.update(frame.slice(CHECKED_FROM, end - CHECKED_FROM));
    return (int) crc.getValue();
  }

  /// A frame that was read, between position and limit of `entries`.
  public record Stored(long sequence, long checkpointGeneration, ByteBuffer entries) {
    public int sizeInBytes() {
      return HEADER_BYTES + entries.limit() - entries.position();
    }

    /// The next entry; null after the last.
    public @Nullable Entry next() {
      if (!entries.hasRemaining()) {
        return null;
      }
      byte[] name = new byte[entries.getShort()];
      entries.get(name);
      long baseOffset = entries.getLong();
      int position = entries.getInt();
      int size = entries.getInt();
      ByteBuffer bytes = entries.slice(entries.position(), Math.max(0, size));
      entries.position(entries.position() + bytes.limit());
      return new Entry(
          new String(name, StandardCharsets.UTF_8), baseOffset, position, bytes, size == FORGOTTEN);
    }
  }

  /// The bytes of one segment in a frame.
  ///
  /// @param log the name of the log's directory
  /// @param isVoid whether the entry only invalidates earlier entries for segments below
  ///   `baseOffset`
  public record Entry(
      String log, long baseOffset, int position, ByteBuffer bytes, boolean isVoid) {}

  /// Reads the frame at `position`; null if there is no valid one.
  public static @Nullable Stored read(Disk.File file, long position) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    file.read(header, position);
    if (header.hasRemaining() || header.getInt(0) != MAGIC) {
      return null;
    }
    int size = header.getInt(8);
    if (size < 0 || size > file.size() - position - HEADER_BYTES) {
      return null;
    }
    ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + size);
    file.read(frame, position);
    if (frame.hasRemaining() || frame.getInt(4) != checksum(frame, frame.capacity())) {
      return null;
    }
    return new Stored(frame.getLong(12), frame.getLong(20), frame.position(HEADER_BYTES));
  }
}
