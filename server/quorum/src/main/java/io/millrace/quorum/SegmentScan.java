package io.millrace.quorum;

import io.millrace.protocol.record.TornWrite;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// How far a segment of the engine's log is readable, and why it is not readable further.
///
/// A file is an 8-byte header followed by entries: the length (a varint, low 7 bits first), that
/// many bytes, and a CRC32C of both. The engine preallocates the file with zeros, and overwrites
/// them with entries. Several entries are written at once, then fsynced, and only then
/// acknowledged. So an interrupted write leaves either a prefix of its bytes or any subset of its
/// sectors, and zeros for the rest. Any other unreadable data was once complete, and is damaged.
///
/// @param entries the number of intact entries
/// @param end the position after the last intact entry; 0 if there is not even a header
record SegmentScan(long entries, int end, Ending ending) {
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_SIZE = 4;
  private static final int MAX_LENGTH_SIZE = 5;

  /// Field 1 of the engine's message for an entry, which is the term.
  private static final byte TERM_TAG = 0x08;

  enum Ending {
    /// Nothing follows, or only zeros.
    CLEAN,
    /// An interrupted write follows.
    TORN,
    /// Data follows that was once complete and is now damaged.
    DAMAGED
  }

  /// Reads a file to its end, or until it has read `limit` entries.
  static SegmentScan of(ByteBuffer bytes, long limit) {
    return of(bytes, limit, _ -> {});
  }

  /// The same, and passes the content of each intact entry to `reader`.
  static SegmentScan of(ByteBuffer bytes, long limit, Consumer<ByteBuffer> reader) {
    int matching = 0;
    while (matching < Math.min(HEADER.length, bytes.limit())
        && bytes.get(matching) == HEADER[matching]) {
      matching++;
    }
    if (matching < HEADER.length) {
      boolean isNew = TornWrite.isZero(bytes, matching, bytes.limit());
      return new SegmentScan(0, 0, isNew ? Ending.TORN : Ending.DAMAGED);
    }
    int at = HEADER.length;
    long entries = 0;
    while (entries < limit) {
      @Nullable Frame frame = Frame.at(bytes, at);
      if (frame == null || !frame.isIntact(bytes)) {
        return new SegmentScan(entries, at, ending(bytes, at));
      }
      at = (int) frame.end;
      reader.accept(bytes.slice(frame.content, at - CHECKSUM_SIZE - frame.content));
      entries++;
    }
    return new SegmentScan(entries, at, Ending.CLEAN);
  }

  /// The extent of an entry according to its length field.
  ///
  /// @param end the position after the checksum, which may be beyond the end of the file
  private record Frame(int start, int content, long end) {
    /// Null if no length can be read.
    static @Nullable Frame at(ByteBuffer bytes, int start) {
      long length = 0;
      for (int i = 0; i < MAX_LENGTH_SIZE && start + i < bytes.limit(); i++) {
        byte next = bytes.get(start + i);
        length |= (long) (next & 0x7f) << (7 * i);
        if (next >= 0) {
          return length == 0
              ? null
              : new Frame(start, start + i + 1, start + i + 1 + length + CHECKSUM_SIZE);
        }
      }
      return null;
    }

    /// Whether the content begins with a term, as every entry does. This saves most checksum
    /// computations.
    boolean isLikely(ByteBuffer bytes) {
      return end <= bytes.limit() && bytes.get(content) == TERM_TAG;
    }

    boolean isIntact(ByteBuffer bytes) {
      if (end > bytes.limit()) {
        return false;
      }
      int size = (int) end - CHECKSUM_SIZE - start;
      CRC32C crc = new CRC32C();
      crc.update(bytes.slice(start, size));
      return bytes.getInt(start + size) == (int) crc.getValue();
    }
  }

  /// Classifies the data at `from`, where there is no intact entry. If an intact one follows, both
  /// were written together only if a sector in between is missing. If none follows, the length
  /// tells where this entry ends. After an interrupted write, its last byte or one of its sectors
  /// is missing.
  private static Ending ending(ByteBuffer bytes, int from) {
    if (TornWrite.isZero(bytes, from, bytes.limit())) {
      return Ending.CLEAN;
    }
    int next = nextIntact(bytes, from + 1);
    if (next >= 0) {
      int sector = next - next % TornWrite.SECTOR; // start of the next entry's sector
      return TornWrite.lacksSector(bytes, from, sector) ? Ending.TORN : Ending.DAMAGED;
    }
    @Nullable Frame frame = Frame.at(bytes, from);
    boolean isWhole =
        frame != null
            && frame.end <= bytes.limit()
            && bytes.get((int) frame.end - 1) != 0
            && !TornWrite.lacksSector(bytes, from, (int) frame.end);
    return isWhole || hasWrongLength(bytes, from) ? Ending.DAMAGED : Ending.TORN;
  }

  /// Whether the rest of the data is an entry that is intact except for its length.
  private static boolean hasWrongLength(ByteBuffer bytes, int from) {
    int dataEnd = bytes.limit();
    while (bytes.get(dataEnd - 1) == 0) {
      dataEnd--;
    }
    if (TornWrite.lacksSector(bytes, from, dataEnd)) {
      return false;
    }
    // The checksum may end with zeros.
    for (int end = dataEnd; end <= Math.min(bytes.limit(), dataEnd + CHECKSUM_SIZE); end++) {
      for (int size = 1; size < MAX_LENGTH_SIZE && from + size + CHECKSUM_SIZE < end; size++) {
        int length = end - CHECKSUM_SIZE - from - size;
        CRC32C crc = new CRC32C();
        for (int i = 0; i < size; i++) {
          crc.update((length >>> (7 * i) & 0x7f) | (i < size - 1 ? 0x80 : 0));
        }
        crc.update(bytes.slice(from + size, length));
        if (bytes.getInt(end - CHECKSUM_SIZE) == (int) crc.getValue()) {
          return true;
        }
      }
    }
    return false;
  }

  /// The position of the next intact entry; -1 if there is none.
  private static int nextIntact(ByteBuffer bytes, int from) {
    for (int at = from; at < bytes.limit(); at++) {
      @Nullable Frame frame = bytes.get(at) == 0 ? null : Frame.at(bytes, at);
      if (frame != null && frame.isLikely(bytes) && frame.isIntact(bytes)) {
        return at;
      }
    }
    return -1;
  }
}
