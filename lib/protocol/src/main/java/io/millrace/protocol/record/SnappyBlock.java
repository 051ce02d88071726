package io.millrace.protocol.record;

import io.millrace.protocol.record.CompressedInput.CorruptStreamException;
import java.nio.ByteBuffer;

/// Decompresses one raw snappy block incrementally, in plain Java.
///
/// The native library needs a block and its result completely in memory. Clients other than Java's
/// send all records of a batch as one block, which may become 22 times as large. This class only
/// keeps what the block may refer back to, at most [#HISTORY_BYTES].
final class SnappyBlock {
  /// How far back a block may refer. Snappy itself refers back up to 64 KiB, and the encoder with
  /// the largest range (s2 of klauspost/compress) up to 4 MiB.
  private static final int HISTORY_BYTES = 4 << 20;

  private static final int STEP_BYTES = 1 << 20;
  private static final int LONGEST_COPY = 64;
  private static final int SHORT_LITERAL = 60;

  /// The unread bytes of this block.
  private final ByteBuffer input;

  /// The tail of the decompressed output: history that the block may still refer to, followed by
  /// unread bytes.
  private final byte[] output;

  private int produced;
  private int taken;

  /// The number of decompressed bytes that are still to come, according to the block.
  private long expected;

  private long literalLeft;

  /// @param input begins after the length of the block
  /// @param size the length of the decompressed block
  SnappyBlock(ByteBuffer input, long size) {
    this.input = input;
    this.expected = size;
    this.output = new byte[(int) Math.min(size, HISTORY_BYTES + STEP_BYTES) + LONGEST_COPY];
  }

  /// Writes at least one byte into `target`, or returns false at the end of the block.
  boolean read(ByteBuffer target) throws CorruptStreamException {
    while (taken == produced) {
      if (expected == 0 && !input.hasRemaining()) {
        return false;
      }
      produce();
    }
    int count = Math.min(produced - taken, target.remaining());
    target.put(output, taken, count);
    taken += count;
    return true;
  }

  /// Decompresses more. Called when all output so far has been read.
  private void produce() throws CorruptStreamException {
    if (output.length - produced < LONGEST_COPY) {
      int kept = Math.min(produced, HISTORY_BYTES);
      System.arraycopy(output, produced - kept, output, 0, kept);
      produced = kept;
      taken = kept;
    }
    while (output.length - produced >= LONGEST_COPY && (literalLeft > 0 || input.hasRemaining())) {
      if (literalLeft == 0) {
        readElement();
      }
      if (literalLeft > 0) {
        copyLiteral();
      }
    }
    if (expected > 0 && !input.hasRemaining() && taken == produced) {
      throw malformed();
    }
  }

  private void readElement() throws CorruptStreamException {
    int tag = Byte.toUnsignedInt(input.get());
    int length = (tag >>> 2) + 1;
    switch (tag & 3) {
      case 0 -> {
        literalLeft = length <= SHORT_LITERAL ? length : littleEndian(length - SHORT_LITERAL) + 1;
        expect(literalLeft);
      }
      case 1 -> copy(4 + ((tag >>> 2) & 7), ((tag & 0xe0L) << 3) | littleEndian(1));
      case 2 -> copy(length, littleEndian(2));
      default -> copy(length, littleEndian(4));
    }
  }

  private void copyLiteral() throws CorruptStreamException {
    int count = (int) Math.min(literalLeft, output.length - produced);
    if (count > input.remaining()) {
      throw malformed();
    }
    input.get(output, produced, count);
    produced += count;
    literalLeft -= count;
  }

  private void copy(int length, long distance) throws CorruptStreamException {
    if (distance == 0 || distance > produced) {
      throw malformed();
    }
    expect(length);
    int from = produced - (int) distance;
    if (distance >= length) {
      System.arraycopy(output, from, output, produced, length);
    } else {
      for (int i = 0; i < length; i++) {
        output[produced + i] = output[from + i];
      }
    }
    produced += length;
  }

  private void expect(long length) throws CorruptStreamException {
    expected -= length;
    if (expected < 0) {
      throw malformed();
    }
  }

  private long littleEndian(int bytes) throws CorruptStreamException {
    if (input.remaining() < bytes) {
      throw malformed();
    }
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (input.get() & 0xffL) << (8 * i);
    }
    return value;
  }

  private static CorruptStreamException malformed() {
    return new CorruptStreamException("a malformed block");
  }
}
