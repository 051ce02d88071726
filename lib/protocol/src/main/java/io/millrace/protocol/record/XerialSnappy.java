package io.millrace.protocol.record;

import io.millrace.protocol.record.CompressedInput.CorruptStreamException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

/// Snappy in the framing of snappy-java, as Kafka uses it: a header, then blocks with their sizes.
/// Bytes without that header are a single block, as in Kafka.
///
/// Sizes are compared with the received bytes before anything is allocated (CVE-2023-34455).
final class XerialSnappy implements CompressedInput {
  /// 0x82 "SNAPPY" 0, then the version and the oldest version that can read it.
  private static final long MAGIC = 0x82534e4150505900L;

  private static final int MAGIC_HEAD = (int) (MAGIC >>> 32);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 16;
  private static final int WRITTEN_BLOCK_BYTES = 32 << 10;

  /// The highest possible ratio: a copy of 64 bytes takes three.
  private static final int MAX_RATIO = 22;

  /// The native library decompresses blocks up to this size. Larger blocks are decompressed
  /// incrementally.
  private static final int LARGEST_WHOLE_BLOCK = 256 << 10;

  private final ByteBuffer input;
  private final DecompressionLimit limit;
  private boolean begun;
  private byte[] compressed = new byte[0];
  private byte[] block = new byte[0];
  private int blockPosition;
  private int blockLimit;

  /// The current block, if it is a large one.
  private @Nullable SnappyBlock large;

  /// A block that alone exceeds the limit is not decompressed.
  XerialSnappy(ByteBuffer compressed, DecompressionLimit limit) {
    this.input = compressed.duplicate().order(ByteOrder.BIG_ENDIAN);
    this.limit = limit;
  }

  @Override
  public boolean read(ByteBuffer target) throws CorruptStreamException {
    while (true) {
      if (large != null) {
        if (large.read(target)) {
          return true;
        }
        large = null;
      } else if (blockPosition < blockLimit) {
        int count = Math.min(blockLimit - blockPosition, target.remaining());
        target.put(block, blockPosition, count);
        blockPosition += count;
        return true;
      } else if (!readBlock()) {
        return false;
      }
    }
  }

  /// Reads the next block, which may be empty. Returns false if there is none.
  private boolean readBlock() throws CorruptStreamException {
    if (!begun) {
      begun = true;
      if (!startsWithHeader()) {
        decompress(input.remaining());
        return true;
      }
      skipHeader();
    }
    // Several streams may follow each other.
    while (input.remaining() >= Integer.BYTES && input.getInt(input.position()) == MAGIC_HEAD) {
      skipHeader();
    }
    if (!input.hasRemaining()) {
      return false;
    }
    require(Integer.BYTES);
    int size = input.getInt();
    if (size < 0) {
      throw new CorruptStreamException("a block of size " + size);
    }
    require(size);
    decompress(size);
    return true;
  }

  private boolean startsWithHeader() {
    return input.remaining() >= HEADER_BYTES && input.getLong(input.position()) == MAGIC;
  }

  private void skipHeader() throws CorruptStreamException {
    if (!startsWithHeader() || input.getInt(input.position() + Long.BYTES) < VERSION) {
      throw new CorruptStreamException("a malformed header");
    }
    input.position(input.position() + HEADER_BYTES);
  }

  private void decompress(int size) throws CorruptStreamException {
    long claimed = readLength(input, size);
    if (claimed > (long) size * MAX_RATIO) {
      throw new CorruptStreamException("a block that cannot have the size it claims");
    }
    if (claimed > limit.maxBytes()) {
      throw limit.exceededBy(size);
    }
    if (claimed > LARGEST_WHOLE_BLOCK || size > LARGEST_WHOLE_BLOCK || !NativeCodecs.hasSnappy()) {
      ByteBuffer elements = input.slice(input.position(), size);
      while (elements.get() < 0) {
        // Skips the length, which was already read.
      }
      input.position(input.position() + size);
      large = new SnappyBlock(elements, claimed);
      return;
    }
    if (compressed.length < size) {
      compressed = new byte[size];
    }
    if (block.length < claimed) {
      block = new byte[(int) claimed];
    }
    input.get(compressed, 0, size);
    try {
      blockLimit = Snappy.uncompress(compressed, 0, size, block, 0);
      blockPosition = 0;
    } catch (IOException e) {
      throw new CorruptStreamException("a malformed block");
    }
  }

  /// A block begins with its decompressed length, an unsigned number with seven bits per byte.
  private static long readLength(ByteBuffer input, int size) throws CorruptStreamException {
    long length = 0;
    for (int i = 0; i < Math.min(size, 5); i++) {
      byte next = input.get(input.position() + i);
      length |= (long) (next & 0x7f) << (7 * i);
      if (next >= 0) {
        return length;
      }
    }
    throw new CorruptStreamException("a block without a length");
  }

  private void require(int bytes) throws CorruptStreamException {
    if (input.remaining() < bytes) {
      throw new CorruptStreamException("it ends too early");
    }
  }

  /// Writes a single stream.
  static final class Writer implements Compressor {
    private final CompressedOutput output;
    private final byte[] block = new byte[WRITTEN_BLOCK_BYTES];
    private final byte[] compressed = new byte[Snappy.maxCompressedLength(WRITTEN_BLOCK_BYTES)];
    private int blockBytes;

    Writer(CompressedOutput output) {
      this.output = output;
      output.room(HEADER_BYTES).putLong(MAGIC).putInt(VERSION).putInt(VERSION);
    }

    @Override
    public void write(ByteBuffer raw) {
      while (raw.hasRemaining()) {
        int count = Math.min(block.length - blockBytes, raw.remaining());
        raw.get(block, blockBytes, count);
        blockBytes += count;
        if (blockBytes == block.length) {
          writeBlock();
        }
      }
    }

    private void writeBlock() {
      try {
        int count = Snappy.compress(block, 0, blockBytes, compressed, 0);
        output.room(Integer.BYTES + count).putInt(count).put(compressed, 0, count);
        blockBytes = 0;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void end() {
      if (blockBytes > 0) {
        writeBlock();
      }
    }
  }
}
