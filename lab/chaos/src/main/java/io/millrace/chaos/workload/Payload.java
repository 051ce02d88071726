package io.millrace.chaos.workload;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/// The value of a record. It identifies the writer and the partition, and has a checksum.
///
/// @param run the id of the run
/// @param key the partition that it was written to, as numbered by [Keys]
/// @param value unique in the run, see [#value(int, long)]
record Payload(long run, int key, long value) {
  private static final int MAGIC = 0x4d6c7263;
  private static final int HEADER_BYTES = 4 + 8 + 4 + 8 + 4;
  private static final int CHECKSUM_BYTES = 4;

  /// The sizes of the fillers, so that some records are small and some are large.
  private static final int[] FILLERS = {0, 10, 100, 100, 100, 1000, 1000, 10_000};

  /// The n-th value of a process. The values of a process ascend.
  static long value(int process, long sequence) {
    return ((long) process << 32) | sequence;
  }

  byte[] encode() {
    SplittableRandom random = new SplittableRandom(value ^ run);
    byte[] filler = new byte[FILLERS[random.nextInt(FILLERS.length)]];
    random.nextBytes(filler);
    ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + filler.length + CHECKSUM_BYTES);
    buffer.putInt(MAGIC).putLong(run).putInt(key).putLong(value).putInt(filler.length).put(filler);
    buffer.putInt(checksum(buffer.array()));
    return buffer.array();
  }

  /// @throws IllegalArgumentException if the bytes do not come from [#encode]
  static Payload decode(byte[] bytes) {
    if (bytes.length < HEADER_BYTES + CHECKSUM_BYTES) {
      throw new IllegalArgumentException(bytes.length + " bytes are too few");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (buffer.getInt(bytes.length - CHECKSUM_BYTES) != checksum(bytes)) {
      throw new IllegalArgumentException("the checksum is wrong");
    }
    if (buffer.getInt() != MAGIC) {
      throw new IllegalArgumentException("it is not a payload of a chaos run");
    }
    return new Payload(buffer.getLong(), buffer.getInt(), buffer.getLong());
  }

  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, bytes.length - CHECKSUM_BYTES);
    return (int) checksum.getValue();
  }
}
