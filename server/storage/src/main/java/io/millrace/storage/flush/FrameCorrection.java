package io.millrace.storage.flush;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Corrects one wrong byte in a [JournalFrame]. That also tells a damaged last frame from an
/// interrupted write, which lacks whole sectors.
///
/// A CRC is linear, so the difference between the stored and the computed one locates a single
/// wrong byte. In a large frame other damage can look like one, so a correction counts only if
/// every record batch in the frame then has its own checksum.
public final class FrameCorrection {
  /// The size up to which frames are corrected. No frame is larger.
  private static final int MAX_BYTES = 5 << 20;

  /// The polynomial of CRC32C, with the lowest bit first.
  private static final int POLYNOMIAL = 0x82f63b78;

  private static final int CHECKSUM_AT = 4;
  private static final int SIZE_AT = 8;

  private FrameCorrection() {}

  /// Reads the frame at `position` if exactly one of its bytes is wrong; otherwise null.
  public static JournalFrame.@Nullable Stored read(Disk.File file, long position)
      throws IOException {
    ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES);
    file.read(magic, position);
    if (!isInOneByte(magic.getInt(0) ^ JournalFrame.MAGIC)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file.size() - position, 0, MAX_BYTES));
    file.read(bytes, position);
    if (bytes.flip().limit() < JournalFrame.HEADER_BYTES) {
      return null;
    }
    boolean isMagicWrong = bytes.getInt(0) != JournalFrame.MAGIC;
    JournalFrame.Stored frame =
        isMagicWrong ? checked(bytes.putInt(0, JournalFrame.MAGIC)) : withRightContent(bytes);
    return frame != null || isMagicWrong ? frame : withRightSize(bytes);
  }

  private static boolean isInOneByte(int difference) {
    int lowestByte = Integer.numberOfTrailingZeros(difference) & ~7;
    return difference == 0 || difference >>> lowestByte >>> 8 == 0;
  }

  private static JournalFrame.@Nullable Stored withRightContent(ByteBuffer bytes) {
    int size = bytes.getInt(SIZE_AT);
    if (size < 0 || size > bytes.limit() - JournalFrame.HEADER_BYTES) {
      return null;
    }
    int end = JournalFrame.HEADER_BYTES + size;
    int computed = JournalFrame.checksum(bytes, end);
    int difference = computed ^ bytes.getInt(CHECKSUM_AT);
    if (isInOneByte(difference)) {
      return checked(bytes.putInt(CHECKSUM_AT, computed));
    }
    for (int at = end - 1; at >= SIZE_AT + Integer.BYTES; at--) {
      difference = oneByteEarlier(difference);
      if (difference >>> 8 == 0) {
        JournalFrame.Stored frame = checked(bytes.put(at, (byte) (bytes.get(at) ^ difference)));
        if (frame != null) {
          return frame;
        }
        bytes.put(at, (byte) (bytes.get(at) ^ difference));
      }
    }
    return null;
  }

  /// Reverses the steps by which a CRC takes in a byte.
  private static int oneByteEarlier(int state) {
    int earlier = state;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      earlier = earlier < 0 ? ((earlier ^ POLYNOMIAL) << 1) | 1 : earlier << 1;
    }
    return earlier;
  }

  private static JournalFrame.@Nullable Stored withRightSize(ByteBuffer bytes) {
    int stored = bytes.getInt(SIZE_AT);
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      for (int wrongBits = 1; wrongBits <= 0xff; wrongBits++) {
        JournalFrame.Stored frame = checked(bytes.putInt(SIZE_AT, stored ^ (wrongBits << shift)));
        if (frame != null) {
          return frame;
        }
      }
    }
    return null;
  }

  private static JournalFrame.@Nullable Stored checked(ByteBuffer bytes) {
    JournalFrame.Stored frame = JournalFrame.parse(bytes);
    return frame != null && frame.entries().stream().allMatch(FrameCorrection::hasValidBatches)
        ? frame
        : null;
  }

  private static boolean hasValidBatches(JournalFrame.Entry entry) {
    BatchCursor batches = RecordBatches.over(entry.bytes().slice());
    while (batches.next()) {
      if (!batches.isCrcValid()) {
        return false;
      }
    }
    return batches.position() == entry.bytes().remaining();
  }
}
