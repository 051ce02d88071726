package io.millrace.protocol.record;

import static io.millrace.protocol.record.RecordBatches.HEADER_SIZE;
import static io.millrace.protocol.record.RecordBatches.LOG_OVERHEAD;

import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// Iterates over the record batches in a buffer, and reads or changes their headers in place.
///
/// A cursor starts before the first batch, and [#next] advances it. It is not thread-safe, and can
/// be reused for other buffers ([#wrap]). Wrapping copies nothing, and never changes the buffer's
/// position or limit.
///
/// Bytes that are not a batch, such as the torn tail of a file, are not an error: `next` returns
/// false, and [#status] gives the reason. Header fields may be read only while the status is
/// [BatchStatus#COMPLETE].
public final class BatchCursor {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final int maxBatchBytes;
  private final CRC32C checksum = new CRC32C();
  private ByteBuffer buffer = EMPTY;
  private int end;
  private int position;
  private int size;
  private boolean started;
  private BatchStatus status = BatchStatus.END;

  public BatchCursor() {
    this(Integer.MAX_VALUE);
  }

  /// Creates a cursor that treats batches larger than `maxBatchBytes` as corrupt.
  public BatchCursor(int maxBatchBytes) {
    if (maxBatchBytes < HEADER_SIZE) {
      throw new IllegalArgumentException(
          "a batch takes at least " + HEADER_SIZE + " bytes; the limit is " + maxBatchBytes);
    }
    this.maxBatchBytes = maxBatchBytes;
  }

  /// Moves before the first batch between position and limit of `batches`, a big-endian buffer.
  public BatchCursor wrap(ByteBuffer batches) {
    if (batches.order() != ByteOrder.BIG_ENDIAN) {
      throw new IllegalArgumentException("record batches are big-endian; the buffer is not");
    }
    buffer = batches;
    end = batches.limit();
    position = batches.position();
    size = 0;
    started = false;
    status = BatchStatus.END;
    return this;
  }

  /// Moves to the next complete batch. Returns false if there is none. Then the cursor stays at the
  /// first byte that is not part of a batch.
  public boolean next() {
    if (started && status != BatchStatus.COMPLETE) {
      return false;
    }
    return moveTo(position + size) == BatchStatus.COMPLETE;
  }

  /// Moves to an absolute position in the buffer and returns the status there.
  public BatchStatus moveTo(int newPosition) {
    if (newPosition < 0 || newPosition > end) {
      throw new IndexOutOfBoundsException("position " + newPosition + " is outside 0.." + end);
    }
    started = true;
    position = newPosition;
    size = 0;
    status = inspect();
    return status;
  }

  private BatchStatus inspect() {
    int available = end - position;
    if (available == 0) {
      return BatchStatus.END;
    }
    if (available < LOG_OVERHEAD) {
      return BatchStatus.INCOMPLETE;
    }
    int length = buffer.getInt(position + RecordBatches.LENGTH);
    if (length < RecordBatches.MINIMAL_LEGACY_LENGTH || length > maxBatchBytes - LOG_OVERHEAD) {
      return BatchStatus.CORRUPT_SIZE;
    }
    size = LOG_OVERHEAD + length;
    if (available <= RecordBatches.MAGIC_POSITION) {
      return BatchStatus.INCOMPLETE;
    }
    byte magic = magic();
    if (magic == 0 || magic == 1) {
      return BatchStatus.LEGACY_MAGIC;
    }
    if (magic != RecordBatches.MAGIC) {
      return BatchStatus.UNKNOWN_MAGIC;
    }
    if (size < HEADER_SIZE) {
      return BatchStatus.CORRUPT_SIZE;
    }
    return size <= available ? BatchStatus.COMPLETE : BatchStatus.INCOMPLETE;
  }

  /// The status of the bytes at [#position].
  public BatchStatus status() {
    return status;
  }

  /// With status [BatchStatus#INCOMPLETE]: the number of bytes needed from [#position] to make
  /// progress. That is the batch size if its length is known, otherwise the header size.
  public int requiredBytes() {
    return Math.max(size, HEADER_SIZE);
  }

  /// The absolute position in the buffer at which the batch begins.
  public int position() {
    return position;
  }

  /// The size of the whole batch, header included.
  public int sizeInBytes() {
    return size;
  }

  /// The buffer of this cursor, to be read at absolute positions.
  public ByteBuffer buffer() {
    return buffer;
  }

  /// The bytes of this batch, not copied.
  public ByteBuffer slice() {
    return buffer.slice(position, size);
  }

  public long baseOffset() {
    return buffer.getLong(position + RecordBatches.BASE_OFFSET);
  }

  public long lastOffset() {
    return baseOffset() + lastOffsetDelta();
  }

  /// The last offset of this batch plus one.
  public long nextOffset() {
    return lastOffset() + 1;
  }

  public int partitionLeaderEpoch() {
    return buffer.getInt(position + RecordBatches.PARTITION_LEADER_EPOCH);
  }

  public byte magic() {
    return buffer.get(position + RecordBatches.MAGIC_POSITION);
  }

  /// The CRC32C that the batch carries, as an unsigned number.
  public long crc() {
    return Integer.toUnsignedLong(buffer.getInt(position + RecordBatches.CRC));
  }

  /// Whether the stored CRC32C matches the bytes of the batch.
  public boolean isCrcValid() {
    return crc() == computeCrc();
  }

  private long computeCrc() {
    checksum.reset();
    checksum.update(
        buffer.slice(position + RecordBatches.ATTRIBUTES, size - RecordBatches.ATTRIBUTES));
    return checksum.getValue();
  }

  /// All attribute bits. The methods below return them individually.
  public short attributes() {
    return buffer.getShort(position + RecordBatches.ATTRIBUTES);
  }

  int compressionId() {
    return attributes() & RecordBatches.COMPRESSION_MASK;
  }

  /// The codec of the records.
  ///
  /// @throws InvalidBatchException if there is no codec with this id (5 to 7)
  public Compression compression() {
    int id = compressionId();
    if (!Compression.isKnown(id)) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_RECORD, "the batch has compression " + id + "; valid ids are 0 to 4");
    }
    return Compression.forId(id);
  }

  public TimestampType timestampType() {
    return hasFlag(RecordBatches.LOG_APPEND_TIME_FLAG)
        ? TimestampType.LOG_APPEND_TIME
        : TimestampType.CREATE_TIME;
  }

  public boolean isTransactional() {
    return hasFlag(RecordBatches.TRANSACTIONAL_FLAG);
  }

  /// Whether the records are markers for brokers and consumers, not data.
  public boolean isControl() {
    return hasFlag(RecordBatches.CONTROL_FLAG);
  }

  /// Whether [#baseTimestamp] is not the time of a record, but the time from which the tombstones
  /// of this batch may be removed (KIP-534).
  public boolean hasDeleteHorizon() {
    return hasFlag(RecordBatches.DELETE_HORIZON_FLAG);
  }

  private boolean hasFlag(int flag) {
    return (attributes() & flag) != 0;
  }

  public int lastOffsetDelta() {
    return buffer.getInt(position + RecordBatches.LAST_OFFSET_DELTA);
  }

  /// The base of the records' timestamp deltas, in milliseconds since the epoch.
  public long baseTimestamp() {
    return buffer.getLong(position + RecordBatches.BASE_TIMESTAMP);
  }

  /// The maximum timestamp, in milliseconds since the epoch. With log append time it is the time of
  /// all records.
  public long maxTimestamp() {
    return buffer.getLong(position + RecordBatches.MAX_TIMESTAMP);
  }

  public long producerId() {
    return buffer.getLong(position + RecordBatches.PRODUCER_ID);
  }

  public boolean hasProducerId() {
    return producerId() > RecordBatches.NO_PRODUCER_ID;
  }

  public short producerEpoch() {
    return buffer.getShort(position + RecordBatches.PRODUCER_EPOCH);
  }

  public int baseSequence() {
    return buffer.getInt(position + RecordBatches.BASE_SEQUENCE);
  }

  /// The sequence number of the last record. It wraps to 0 after the largest int.
  public int lastSequence() {
    int base = baseSequence();
    return base == RecordBatches.NO_SEQUENCE
        ? RecordBatches.NO_SEQUENCE
        : RecordBatches.incrementSequence(base, lastOffsetDelta());
  }

  /// The number of records in the header. After compaction it may be smaller than the number of
  /// offsets that the batch spans, or 0.
  public int recordCount() {
    return buffer.getInt(position + RecordBatches.RECORD_COUNT);
  }

  /// Sets the base offset, which the checksum does not cover.
  public void setBaseOffset(long offset) {
    buffer.putLong(position + RecordBatches.BASE_OFFSET, offset);
  }

  /// Sets the leader epoch, which the checksum does not cover.
  public void setPartitionLeaderEpoch(int epoch) {
    buffer.putInt(position + RecordBatches.PARTITION_LEADER_EPOCH, epoch);
  }

  /// Sets the producer id, epoch and base sequence, and updates the checksum.
  public void setProducer(long id, short epoch, int sequence) {
    buffer.putLong(position + RecordBatches.PRODUCER_ID, id);
    buffer.putShort(position + RecordBatches.PRODUCER_EPOCH, epoch);
    buffer.putInt(position + RecordBatches.BASE_SEQUENCE, sequence);
    rewriteCrc();
  }

  /// Sets the time of all records to `timeMs`, and updates the checksum.
  public void setLogAppendTime(long timeMs) {
    setTimestamp(attributes() | RecordBatches.LOG_APPEND_TIME_FLAG, timeMs);
  }

  /// Corrects the maximum timestamp of records that have their own timestamps, and updates the
  /// checksum.
  public void setMaxTimestamp(long timeMs) {
    setTimestamp(attributes() & ~RecordBatches.LOG_APPEND_TIME_FLAG, timeMs);
  }

  private void setTimestamp(int attributes, long maxTimestamp) {
    if ((short) attributes == attributes() && maxTimestamp == maxTimestamp()) {
      return;
    }
    buffer.putShort(position + RecordBatches.ATTRIBUTES, (short) attributes);
    buffer.putLong(position + RecordBatches.MAX_TIMESTAMP, maxTimestamp);
    rewriteCrc();
  }

  void rewriteCrc() {
    buffer.putInt(position + RecordBatches.CRC, (int) computeCrc());
  }

  /// Returns a cursor over the records of this batch, which the caller closes. Compressed records
  /// are decompressed incrementally, within `limit`.
  ///
  /// @throws InvalidBatchException if the compression is unknown. The cursor throws it for records
  ///   that cannot be read
  public RecordCursor records(DecompressionLimit limit) {
    return RecordCursor.over(this, limit);
  }

  /// Like [#records], for records of any size whose content is not needed.
  public RecordScanner scan(DecompressionLimit limit) {
    return RecordScanner.over(this, limit);
  }

  /// An upper bound for the memory outside the heap that a cursor over the records takes, beyond
  /// small buffers. Only zstd has a large window, which it fills with its output.
  public long maxWindowBytes() {
    return zstdBounds().windowBytes();
  }

  /// An upper bound for the decompressed size of zstd, which can expand thirty times more than the
  /// other codecs. Zero for those.
  public long maxZstdOutputBytes() {
    return zstdBounds().outputBytes();
  }

  private ZstandardBlocks.Bounds zstdBounds() {
    return compression() == Compression.ZSTD
        ? ZstandardBlocks.boundsOf(recordBytes())
        : ZstandardBlocks.Bounds.NONE;
  }

  /// The records as stored in the batch, compressed or not.
  ByteBuffer recordBytes() {
    return buffer.slice(position + HEADER_SIZE, size - HEADER_SIZE);
  }
}
