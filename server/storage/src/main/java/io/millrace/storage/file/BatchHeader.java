package io.millrace.storage.file;

import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Reads the header of a record batch (magic 2). Used by scans and lookups in segment files, which
/// often read only the header. `at` is the absolute position of the batch in the buffer, which
/// holds at least [#SIZE] bytes from there on.
public final class BatchHeader {
  public static final int SIZE = RecordBatches.HEADER_SIZE;

  private static final int LENGTH = 8;
  private static final int LEADER_EPOCH = 12;
  private static final int MAGIC = 16;
  private static final int CRC = 17;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int BASE_TIMESTAMP = 27;
  private static final int MAX_TIMESTAMP = 35;
  private static final int PRODUCER_ID = 43;
  private static final int PRODUCER_EPOCH = 51;
  private static final int BASE_SEQUENCE = 53;
  private static final int RECORD_COUNT = 57;
  private static final int TRANSACTIONAL_FLAG = 0x10;
  private static final int CONTROL_FLAG = 0x20;
  private static final int CODEC_BITS = 7;

  /// The position of the first byte that the checksum covers.
  public static final int CHECKED_FROM = 21;

  private BatchHeader() {}

  /// Creates an empty batch that covers the offsets from `first` to `last`.
  public static ByteBuffer empty(long first, long last, int leaderEpoch) {
    ByteBuffer bytes = ByteBuffer.allocate(SIZE);
    bytes.putLong(0, first).putInt(LENGTH, SIZE - RecordBatches.LOG_OVERHEAD);
    bytes.putInt(LEADER_EPOCH, leaderEpoch).put(MAGIC, RecordBatches.MAGIC);
    bytes.putInt(LAST_OFFSET_DELTA, (int) (last - first));
    bytes.putLong(BASE_TIMESTAMP, RecordBatches.NO_TIMESTAMP);
    bytes.putLong(MAX_TIMESTAMP, RecordBatches.NO_TIMESTAMP);
    bytes.putLong(PRODUCER_ID, RecordBatches.NO_PRODUCER_ID);
    bytes.putShort(PRODUCER_EPOCH, RecordBatches.NO_PRODUCER_EPOCH);
    bytes.putInt(BASE_SEQUENCE, RecordBatches.NO_SEQUENCE);
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.slice(CHECKED_FROM, SIZE - CHECKED_FROM));
    return bytes.putInt(CRC, (int) checksum.getValue());
  }

  /// Turns a whole batch into one without a producer or a transaction.
  public static void forgetProducer(ByteBuffer buffer, int at) {
    buffer.putShort(
        at + CHECKED_FROM, (short) (buffer.getShort(at + CHECKED_FROM) & ~TRANSACTIONAL_FLAG));
    buffer.putLong(at + PRODUCER_ID, RecordBatches.NO_PRODUCER_ID);
    buffer.putShort(at + PRODUCER_EPOCH, RecordBatches.NO_PRODUCER_EPOCH);
    buffer.putInt(at + BASE_SEQUENCE, RecordBatches.NO_SEQUENCE);
    CRC32C checksum = new CRC32C();
    checksum.update(buffer.slice(at + CHECKED_FROM, (int) sizeInBytes(buffer, at) - CHECKED_FROM));
    buffer.putInt(at + CRC, (int) checksum.getValue());
  }

  /// The size of the whole batch, with its header.
  public static long sizeInBytes(ByteBuffer buffer, int at) {
    return (long) RecordBatches.LOG_OVERHEAD + buffer.getInt(at + LENGTH);
  }

  public static long baseOffset(ByteBuffer buffer, int at) {
    return buffer.getLong(at);
  }

  public static long lastOffset(ByteBuffer buffer, int at) {
    return buffer.getLong(at) + buffer.getInt(at + LAST_OFFSET_DELTA);
  }

  public static int leaderEpoch(ByteBuffer buffer, int at) {
    return buffer.getInt(at + LEADER_EPOCH);
  }

  public static int crc(ByteBuffer buffer, int at) {
    return buffer.getInt(at + CRC);
  }

  /// The timestamp of the first record, or the delete horizon if the batch has one (KIP-534).
  public static long baseTimestamp(ByteBuffer buffer, int at) {
    return buffer.getLong(at + BASE_TIMESTAMP);
  }

  public static long maxTimestamp(ByteBuffer buffer, int at) {
    return buffer.getLong(at + MAX_TIMESTAMP);
  }

  public static int lastOffsetDelta(ByteBuffer buffer, int at) {
    return buffer.getInt(at + LAST_OFFSET_DELTA);
  }

  public static int recordCount(ByteBuffer buffer, int at) {
    return buffer.getInt(at + RECORD_COUNT);
  }

  public static boolean hasProducerId(ByteBuffer buffer, int at) {
    return buffer.getLong(at + PRODUCER_ID) >= 0;
  }

  public static long producerId(ByteBuffer buffer, int at) {
    return buffer.getLong(at + PRODUCER_ID);
  }

  public static short producerEpoch(ByteBuffer buffer, int at) {
    return buffer.getShort(at + PRODUCER_EPOCH);
  }

  public static int lastSequence(ByteBuffer buffer, int at) {
    int base = buffer.getInt(at + BASE_SEQUENCE);
    return base == RecordBatches.NO_SEQUENCE
        ? RecordBatches.NO_SEQUENCE
        : RecordBatches.incrementSequence(base, lastOffsetDelta(buffer, at));
  }

  public static boolean isTransactional(ByteBuffer buffer, int at) {
    return (buffer.getShort(at + CHECKED_FROM) & TRANSACTIONAL_FLAG) != 0;
  }

  public static boolean isControl(ByteBuffer buffer, int at) {
    return (buffer.getShort(at + CHECKED_FROM) & CONTROL_FLAG) != 0;
  }

  public static boolean isCompressed(ByteBuffer buffer, int at) {
    return (buffer.getShort(at + CHECKED_FROM) & CODEC_BITS) != 0;
  }

  /// Whether the bytes could be the header of a batch that begins at or after `expectedOffset`. If
  /// not, they are certainly not a batch. If so, the batch may still fail its checksum.
  public static boolean isPlausible(ByteBuffer buffer, int at, long expectedOffset) {
    return buffer.get(at + MAGIC) == RecordBatches.MAGIC
        && buffer.getInt(at + LENGTH) >= SIZE - RecordBatches.LOG_OVERHEAD
        && buffer.getInt(at + LENGTH) <= Integer.MAX_VALUE - RecordBatches.LOG_OVERHEAD
        && buffer.getLong(at) >= expectedOffset
        && buffer.getInt(at + LAST_OFFSET_DELTA) >= 0
        && buffer.getInt(at + RECORD_COUNT) >= 0;
  }
}
