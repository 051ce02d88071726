package io.millrace.protocol.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Distinguishes a write that a crash interrupted from a complete write that was damaged later.
public final class TornWrite {
  /// The unit that a disk writes atomically. Larger units consist of several of these.
  public static final int SECTOR = 512;

  /// The position in a batch from which its checksum is computed.
  private static final int CHECKED_FROM = 21;

  private TornWrite() {}

  /// Whether the record batch at `from` was written whole, intact or not. The buffer begins at a
  /// sector, and ends where the file ends.
  public static boolean isWholeBatch(ByteBuffer bytes, int from) {
    if (bytes.limit() - from < RecordBatches.HEADER_SIZE) {
      return false;
    }
    int length = bytes.getInt(from + RecordBatches.LOG_OVERHEAD - Integer.BYTES);
    long end = (long) from + RecordBatches.LOG_OVERHEAD + length;
    if (end >= from + RecordBatches.HEADER_SIZE
        && end <= bytes.limit()
        && !lacksSector(bytes, from, (int) end)) {
      return true;
    }
    // The checksum does not cover the length, which may be the damaged part.
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(from + CHECKED_FROM, bytes.limit() - from - CHECKED_FROM));
    return (int) crc.getValue() == bytes.getInt(from + CHECKED_FROM - Integer.BYTES)
        && !lacksSector(bytes, from, from + CHECKED_FROM);
  }

  /// Whether a sector is missing in the bytes that were written from `from` to `to`. A file has
  /// zeros where nothing has reached the disk.
  public static boolean lacksSector(ByteBuffer bytes, int from, int to) {
    for (int part = from; part < to; part = nextSector(part)) {
      if (isZero(bytes, part, Math.min(nextSector(part), to))) {
        return true;
      }
    }
    return false;
  }

  private static int nextSector(int position) {
    return (position / SECTOR + 1) * SECTOR;
  }

  /// Whether there are only zeros from `from` to `to`.
  public static boolean isZero(ByteBuffer bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}
