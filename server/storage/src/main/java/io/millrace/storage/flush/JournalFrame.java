package io.millrace.storage.flush;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.WriteBuffers;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
/// Entries with an empty name belong to no log, and versions that do not know their content skip
/// them. The first entry is one: its base offset is the journal's id. So is the last, which pads
/// the frame to whole blocks. It holds the [FrameSummary] of the frame before, and older ones as
/// far as they fit. Data format 2 has neither entry, and format 3 pads with zeros.
public final class JournalFrame {
  /// The id of a journal of data format 2 or 3.
  public static final long NO_ID = 0;

  static final int HEADER_BYTES = 4 + 4 + 4 + 8 + 8;
  static final int MAGIC = 0x4d524a4c;
  private static final int CHECKED_FROM = 8;
  private static final int FORGOTTEN = -1;
  private static final int ENTRY_BYTES = 2 + 8 + 4 + 4;

  /// The size of the header and the entry with the journal's id.
  public static final int PREFIX_BYTES = HEADER_BYTES + ENTRY_BYTES;

  /// Above the size of any frame. It keeps a damaged size from filling the heap.
  private static final int MAX_READ_BYTES = 16 << 20;

  private static final int MAX_NAME_BYTES = 300;
  private static final int INITIAL_BYTES = 64 << 10;
  private static final byte[] PADDING = new byte[Disk.DIRECT_BLOCK_BYTES];
  private static final byte[] NO_NAME = {};
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  private final int capacity;
  private final int blockBytes;
  private final FrameSummary.Items items = new FrameSummary.Items();

  /// The flush that each entry with data belongs to.
  private final List<Flush> owners = new ArrayList<>();

  private ByteBuffer buffer;

  /// A frame of at most `capacity` bytes, which is a multiple of `blockBytes`, and summaries.
  JournalFrame(int capacity, int blockBytes) {
    this.capacity = capacity;
    this.blockBytes = blockBytes;
    this.buffer = WriteBuffers.essential(Math.min(capacity, INITIAL_BYTES));
    clear();
  }

  static byte[] nameOf(Path directory) {
    return String.valueOf(directory.getFileName()).getBytes(StandardCharsets.UTF_8);
  }

  /// The most data that an entry of an empty frame has space for, whatever the name of its log.
  static int maxEntryBytes(int capacity) {
    return capacity - PREFIX_BYTES - 2 * ENTRY_BYTES - MAX_NAME_BYTES;
  }

  void clear() {
    buffer.clear().position(HEADER_BYTES);
    putEntry(NO_NAME, NO_ID, 0, 0);
    items.clear();
    owners.clear();
  }

  int size() {
    return buffer.position();
  }

  FrameSummary.Items items() {
    return items;
  }

  /// Adds the bytes from the end of a flush up to `end`. Returns false if they do not fit.
  ///
  /// @param bytes null to read them from the segment
  boolean put(Flush flush, byte[] name, FlushPoint end, @Nullable ByteBuffer bytes)
      throws IOException {
    int position = flush.end.position();
    int size = end.position() - position;
    if (!tryReserve(name.length + size)) {
      return false;
    }
    int start = buffer.position();
    int data = start + ENTRY_BYTES + name.length;
    if (bytes != null) {
      buffer.put(data, bytes, bytes.position(), size);
    } else if (!end.segment().file().readFully(buffer.slice(data, size), position)) {
      throw new EOFException(end.segment() + " ends before byte " + end.position());
    }
    putEntry(name, end.segment().baseOffset(), position, size);
    items.add(buffer, start, size, end.offset());
    owners.add(flush);
    return true;
  }

  /// Removes the entries of the flushes that are dropped.
  void removeDropped() {
    ByteBuffer old = ByteBuffer.allocate(size()).put(0, buffer, 0, size()).position(PREFIX_BYTES);
    List<Flush> all = List.copyOf(owners);
    long[] nextOffsets = items.nextOffsets(all.size());
    clear();
    for (int i = 0; i < all.size(); i++) {
      int from = old.position();
      int size = Place.read(old).size();
      int headerBytes = old.position() - from;
      if (!all.get(i).isDropped) {
        int start = buffer.position();
        buffer.put(start, old, from, headerBytes + size).position(start + headerBytes);
        items.add(buffer, start, size, nextOffsets[i]);
        owners.add(all.get(i));
      }
      old.position(old.position() + size);
    }
  }

  /// Makes space for an entry with `bytes` of name and data, and for the padding entry.
  private boolean tryReserve(int bytes) {
    int needed = buffer.position() + ENTRY_BYTES + bytes + ENTRY_BYTES;
    if (needed > capacity) {
      return false;
    }
    grow(needed);
    return true;
  }

  private void grow(int needed) {
    if (needed > buffer.capacity()) {
      int step = Math.min(Integer.highestOneBit(needed), capacity / 4);
      buffer = WriteBuffers.essential(needed + step).put(buffer.flip());
    }
  }

  /// Adds an entry that invalidates earlier entries for the log's segments below `end`.
  void putForgotten(Path directory, long end) {
    int start = buffer.position();
    putEntry(nameOf(directory), end, 0, FORGOTTEN);
    items.add(buffer, start, 0, 0);
  }

  private void putEntry(byte[] name, long baseOffset, int position, int size) {
    buffer.putShort((short) name.length).put(name);
    buffer.putLong(baseOffset).putInt(position).putInt(size);
  }

  /// The whole frame, to be written.
  ///
  /// @param summaryBytes the least number of bytes of the earlier frames' summaries to include
  ByteBuffer finish(
      long journalId,
      long sequence,
      long checkpointGeneration,
      ByteBuffer summaries,
      int summaryBytes) {
    int unpadded = buffer.position() + ENTRY_BYTES + summaryBytes;
    int size = summaryBytes + Math.floorMod(-unpadded, blockBytes);
    grow(buffer.position() + ENTRY_BYTES + size);
    putEntry(NO_NAME, 0, 0, size);

    int taken = Math.min(size, summaries.limit());
    buffer.put(summaries.limit(taken)).put(PADDING, 0, size - taken);
    int end = buffer.position();
    buffer
        .putInt(0, MAGIC)
        .putInt(8, end - HEADER_BYTES)
        .putLong(12, sequence)
        .putLong(20, checkpointGeneration)
        .putLong(HEADER_BYTES + 2, journalId);
    buffer.putInt(4, checksum(buffer, end));
    return buffer.flip();
  }

  static int checksum(ByteBuffer frame, int end) {
    CRC32C crc = new CRC32C();
    crc.update(frame.slice(CHECKED_FROM, end - CHECKED_FROM));
    return (int) crc.getValue();
  }

  /// The beginning of a frame.
  ///
  /// @param sizeInBytes the size of the whole frame
  public record Header(long sizeInBytes, long sequence, long checkpointGeneration, long journalId) {
    /// Reads the header at an index, without verifying it; null if no frame begins there.
    public static @Nullable Header at(ByteBuffer bytes, int at) {
      if (bytes.limit() - at < PREFIX_BYTES || bytes.getInt(at) != MAGIC) {
        return null;
      }
      boolean hasId = bytes.getShort(at + HEADER_BYTES) == 0;
      return new Header(
          HEADER_BYTES + Integer.toUnsignedLong(bytes.getInt(at + 8)),
          bytes.getLong(at + 12),
          bytes.getLong(at + 20),
          hasId ? bytes.getLong(at + HEADER_BYTES + 2) : NO_ID);
    }
  }

  /// The header of an entry: a range of a segment's file, or an invalidation.
  ///
  /// @param log the name of the log's directory
  public record Place(String log, long baseOffset, int position, int size) {
    static Place read(ByteBuffer in) {
      byte[] name = new byte[Short.toUnsignedInt(in.getShort())];
      in.get(name);
      return new Place(
          new String(name, StandardCharsets.UTF_8), in.getLong(), in.getInt(), in.getInt());
    }

    /// Whether the entry only invalidates earlier entries for segments below `baseOffset`.
    public boolean isInvalidation() {
      return size == FORGOTTEN;
    }
  }

  /// The bytes of one segment in a frame.
  public record Entry(Place place, ByteBuffer bytes) {}

  /// A frame that was read.
  ///
  /// @param entries the entries that belong to logs
  /// @param padding the bytes of the last entry that belongs to no log
  public record Stored(Header header, List<Entry> entries, ByteBuffer padding) {
    /// The summaries of the frames before this one, the newest first.
    public List<FrameSummary> summaries() {
      return FrameSummary.readAll(padding);
    }
  }

  /// Reads the frame at `position`; null if there is no valid one.
  public static @Nullable Stored read(Disk.File file, long position) throws IOException {
    ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    file.read(prefix, position);
    Header header = Header.at(prefix.flip(), 0);
    if (header == null || header.sizeInBytes() > Math.min(MAX_READ_BYTES, file.size() - position)) {
      return null;
    }
    ByteBuffer frame = ByteBuffer.allocate((int) header.sizeInBytes());
    file.read(frame, position);
    return parse(frame.flip());
  }

  /// Parses the frame at the start of a buffer; null if there is no valid one.
  static @Nullable Stored parse(ByteBuffer bytes) {
    Header header = Header.at(bytes, 0);
    if (header == null
        || header.sizeInBytes() > bytes.limit()
        || bytes.getInt(4) != checksum(bytes, (int) header.sizeInBytes())) {
      return null;
    }
    ByteBuffer in = bytes.slice(HEADER_BYTES, (int) header.sizeInBytes() - HEADER_BYTES);
    List<Entry> entries = new ArrayList<>();
    ByteBuffer padding = NO_BYTES;
    try {
      while (in.hasRemaining()) {
        Place place = Place.read(in);
        ByteBuffer data = in.slice(in.position(), place.isInvalidation() ? 0 : place.size());
        in.position(in.position() + data.limit());
        if (place.log().isEmpty()) {
          padding = data;
        } else if (place.position() >= 0 && place.log().indexOf('/') < 0) {
          entries.add(new Entry(place, data));
        } else {
          return null;
        }
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException notAFrame) {
      return null;
    }
    return new Stored(header, entries, padding);
  }
}
