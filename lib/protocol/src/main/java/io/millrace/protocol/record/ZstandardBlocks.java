package io.millrace.protocol.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Walks the headers of Zstandard frames and blocks (RFC 8878), without decompressing.
final class ZstandardBlocks {
  private static final int MAGIC = 0xFD2FB528;
  private static final int SKIPPABLE_MAGIC = 0x184D2A50;
  private static final int MAX_BLOCK_BYTES = 128 << 10;
  private static final int BLOCK_HEADER_BYTES = 3;
  private static final int RUN = 1;
  private static final int COMPRESSED = 2;

  private ZstandardBlocks() {}

  /// Upper bounds for the output, and for the part of it that the codec keeps at a time.
  record Bounds(long outputBytes, long windowBytes) {
    static final Bounds NONE = new Bounds(0, 0);

    Bounds {
      windowBytes = Math.min(windowBytes, outputBytes);
    }
  }

  /// The codec fails where the frames are malformed, and so has no output from there on.
  static Bounds boundsOf(ByteBuffer compressed) {
    ByteBuffer frames = compressed.slice().order(ByteOrder.LITTLE_ENDIAN);
    long output = 0;
    long window = 0;
    long at = 0;
    while (at + Long.BYTES <= frames.limit()) {
      int magic = frames.getInt((int) at);
      if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
        at += Long.BYTES + Integer.toUnsignedLong(frames.getInt((int) at + Integer.BYTES));
        continue;
      } else if (magic != MAGIC) {
        // The codec may know it as a frame of an earlier version.
        return new Bounds(Long.MAX_VALUE, Long.MAX_VALUE);
      }
      int descriptor = Byte.toUnsignedInt(frames.get((int) at + Integer.BYTES));
      window = Math.max(window, windowBytes(descriptor, frames.get((int) at + Integer.BYTES + 1)));
      at += Integer.BYTES + headerBytes(descriptor);
      for (boolean isLast = false; !isLast && at + BLOCK_HEADER_BYTES <= frames.limit(); ) {
        int header =
            Short.toUnsignedInt(frames.getShort((int) at))
                | (Byte.toUnsignedInt(frames.get((int) at + Short.BYTES)) << Short.SIZE);
        int type = (header >> 1) & 3;
        int size = header >> 3;
        isLast = (header & 1) != 0;
        output += type == COMPRESSED ? MAX_BLOCK_BYTES : size;
        at += BLOCK_HEADER_BYTES + (type == RUN ? 1 : size);
      }
      boolean hasChecksum = (descriptor & 4) != 0;
      at += hasChecksum ? Integer.BYTES : 0;
    }
    return new Bounds(output, window);
  }

  /// A frame without a window descriptor is kept whole.
  private static long windowBytes(int descriptor, byte window) {
    long base = 1L << (10 + (Byte.toUnsignedInt(window) >> 3));
    return hasWindow(descriptor) ? base + base / 8 * (window & 7) : Long.MAX_VALUE;
  }

  private static boolean hasWindow(int descriptor) {
    return (descriptor & 0x20) == 0;
  }

  private static int headerBytes(int descriptor) {
    boolean hasWindow = hasWindow(descriptor);
    int dictionaryBytes = (1 << (descriptor & 3)) >> 1;
    int sizeFlag = descriptor >> 6;
    int sizeBytes = sizeFlag == 0 && hasWindow ? 0 : 1 << sizeFlag;
    return 1 + (hasWindow ? 1 : 0) + dictionaryBytes + sizeBytes;
  }
}
