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

  /// An upper bound for the output. The codec fails where the frames are malformed, and so has no
  /// output from there on.
  static long maxOutputBytes(ByteBuffer compressed) {
    ByteBuffer frames = compressed.slice().order(ByteOrder.LITTLE_ENDIAN);
    long output = 0;
    long at = 0;
    while (at + Long.BYTES <= frames.limit()) {
      int magic = frames.getInt((int) at);
      if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
        at += Long.BYTES + Integer.toUnsignedLong(frames.getInt((int) at + Integer.BYTES));
        continue;
      } else if (magic != MAGIC) {
        return Long.MAX_VALUE; // The codec may know it as a frame of an earlier version.
      }
      int descriptor = Byte.toUnsignedInt(frames.get((int) at + Integer.BYTES));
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
    return output;
  }

  private static int headerBytes(int descriptor) {
    boolean hasWindow = (descriptor & 0x20) == 0;
    int dictionaryBytes = (1 << (descriptor & 3)) >> 1;
    int sizeFlag = descriptor >> 6;
    int sizeBytes = sizeFlag == 0 && hasWindow ? 0 : 1 << sizeFlag;
    return 1 + (hasWindow ? 1 : 0) + dictionaryBytes + sizeBytes;
  }
}
