package io.millrace.metadata.log;

import java.nio.ByteBuffer;

/// Distinguishes a write that a crash interrupted from a complete write that was damaged later.
public final class TornWrite {
  /// The unit that a disk writes atomically. Larger units consist of several of these.
  public static final int SECTOR = 512;

  private TornWrite() {}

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
