package io.millrace.protocol.record;

import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Checks all records of a batch completely, and keeps none of their content.
///
/// Keys, values and headers are skipped as they are decompressed. So a record needs a window of
/// [ScratchMemory#BYTES], whatever its size. Use a [RecordCursor] to read the content. It accepts
/// and rejects the same batches.
public final class RecordScanner implements AutoCloseable {

  private static final int MAX_VARINT_BYTES = 5;
  private static final int MAX_VARLONG_BYTES = 10;

  static final ByteBuffer DELIVER_AT = utf8(QueueHeaders.DELIVER_AT);
  private static final ByteBuffer ONLY_GROUP = utf8(QueueHeaders.ONLY_GROUP);

  /// The hash of a null key, or of a missing header. No bytes have it.
  public static final long NO_HASH = 0;

  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final @Nullable Decompressor source;
  private final int maxRecordBytes;
  private final int recordCount;
  private final long baseOffset;
  private final long baseTimestamp;
  private final long appendTime;
  private final boolean hasAppendTime;

  /// The next bytes: the batch itself, or the window that compressed records pass through.
  private final ByteBuffer data;

  private int read;
  private int limit;

  /// The number of record bytes before `data`.
  private long passed;

  private int index = -1;

  /// The end of the current record, as [#position] counts.
  private long recordEnd;

  private long timestampDelta;
  private int offsetDelta;
  private boolean hasKey;
  private boolean isClosed;
  private boolean hashesKeys;
  private long keyHash;
  private long deliverAtMs;
  private long onlyGroupHash;

  private RecordScanner(
      BatchCursor batch, ByteBuffer data, @Nullable Decompressor source, int maxRecordBytes) {
    this.source = source;
    this.maxRecordBytes = maxRecordBytes;
    this.data = data;
    this.read = data.position();
    this.limit = data.limit();
    this.recordCount = batch.recordCount();
    this.baseOffset = batch.baseOffset();
    this.baseTimestamp = batch.baseTimestamp();
    this.appendTime = batch.maxTimestamp();
    this.hasAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
  }

  static RecordScanner over(BatchCursor batch, DecompressionLimit limit) {
    Compression compression = batch.compression();
    ByteBuffer stored = RecordCursor.storedRecords(batch);
    if (compression == Compression.NONE || !stored.hasRemaining()) {
      return new RecordScanner(batch, stored, null, Integer.MAX_VALUE);
    }

    return new RecordScanner(
        batch,
        ScratchMemory.take().limit(0),
        compression.decompressor(stored, limit),
        limit.maxRecordBytes());
  }

  /// Moves to the next record. Returns false after the last one.
  ///
  /// @throws InvalidBatchException as [RecordCursor#next]
  public boolean next() {
    if (index + 1 >= recordCount) {
      if (available(1) > 0) {
        throw RecordCursor.bytesAfter(recordCount);
      }
      return false;
    }
    index++;
    recordEnd = Long.MAX_VALUE;
    int size = readVarint();
    if (size < 0) {
      throw invalid("size " + size);
    }
    if (size > maxRecordBytes) {
      throw invalid("size " + size + DecompressionLimit.describeRecordLimit(maxRecordBytes));
    }
    if (source == null && size > limit - read) {
      throw invalid("size " + size + ", which is more than the " + (limit - read) + " bytes left");
    }
    recordEnd = position() + size;
    skip(1); // record attributes: unused
    timestampDelta = readVarlong();
    offsetDelta = readVarint();
    int keySize = readSize("key");
    hasKey = keySize >= 0;
    keyHash = hashesKeys ? hashNext(keySize) : skipNext(keySize);
    skipNext(readSize("value"));
    skipHeaders();
    if (position() != recordEnd) {
      throw invalid((recordEnd - position()) + " bytes after its headers");
    }
    return true;
  }

  private void skipHeaders() {
    int count = readVarint();
    // A header takes at least two bytes.
    if (count < 0 || count > (recordEnd - position()) / 2) {
      throw invalid(
          "a header count of " + count + " with " + (recordEnd - position()) + " bytes left");
    }
    deliverAtMs = QueueHeaders.NO_TIME;
    onlyGroupHash = NO_HASH;
    for (int i = 0; i < count; i++) {
      readHeader();
    }
  }

  /// Of several headers with the same key, the last one counts.
  private void readHeader() {
    int keySize = readSize("header key");
    if (keySize < 0) {
      throw invalid("a header without a key");
    }
    boolean isTime = isNext(DELIVER_AT, keySize);
    boolean isGroup = !isTime && isNext(ONLY_GROUP, keySize);
    skipNext(keySize);
    int size = readSize("header value");
    if (isTime) {
      boolean mayBeTime =
          size > 0 && size <= QueueHeaders.MAX_TIME_BYTES && available(size) >= size;
      deliverAtMs = QueueHeaders.parseTime(mayBeTime ? data.slice(read, size) : null);
    }
    if (isGroup) {
      onlyGroupHash = hashNext(size);
    } else {
      skipNext(size);
    }
  }

  private boolean isNext(ByteBuffer expected, int size) {
    return size == expected.remaining()
        && available(size) >= size
        && data.slice(read, size).equals(expected);
  }

  /// A size of -1 stands for null.
  private int readSize(String what) {
    int size = readVarint();
    if (size < -1 || size > recordEnd - position()) {
      throw invalid(
          "a " + what + " size of " + size + " with " + (recordEnd - position()) + " bytes left");
    }
    return size;
  }

  /// Skips the bytes of a field. Returns [#NO_HASH].
  private long skipNext(int size) {
    if (size > 0) {
      skip(size);
    }
    return NO_HASH;
  }

  /// Skips the bytes of a field, and returns their hash.
  private long hashNext(int size) {
    if (size < 0) {
      return NO_HASH;
    }
    long hash = FNV_BASIS;
    for (int left = size; left > 0; left--) {
      if (available(1) == 0) {
        throw invalid("an end " + left + " bytes too early");
      }
      hash = mix(hash, data.get(read++));
    }
    return hash == NO_HASH ? FNV_BASIS : hash;
  }

  /// Returns the hash that [#onlyGroupHash] has for this group.
  public static long hashOf(String group) {
    long hash = FNV_BASIS;
    for (byte each : group.getBytes(StandardCharsets.UTF_8)) {
      hash = mix(hash, each);
    }
    return hash == NO_HASH ? FNV_BASIS : hash;
  }

  private static long mix(long hash, byte next) {
    return (hash ^ (next & 0xff)) * FNV_PRIME;
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private void skip(int bytes) {
    if (recordEnd - position() < bytes) {
      throw invalid("size " + (recordEnd - position()));
    }
    int left = bytes;
    while (left > limit - read) {
      left -= limit - read;
      read = limit;
      if (available(1) == 0) {
        throw invalid("an end " + left + " bytes too early");
      }
    }
    read += left;
  }

  /// The number of record bytes that were read.
  private long position() {
    return passed + read;
  }

  /// Makes `bytes` bytes from `read` on available, or as many as there are. Returns their number.
  private int available(int bytes) {
    if (limit - read < bytes && source != null) {
      refill(source, bytes);
    }
    return limit - read;
  }

  private void refill(Decompressor decompressor, int bytes) {
    passed += read;
    data.limit(limit).position(read).compact();
    boolean ended = false;
    while (data.position() < bytes && !ended) {
      ended = decompressor.read(data) < 0;
    }
    limit = data.position();
    data.clear();
    read = 0;
  }

  private int readVarint() {
    int unsigned = readSmall();
    if (unsigned < 0) {
      unsigned = readUnsignedInt();
    }
    return (unsigned >>> 1) ^ -(unsigned & 1);
  }

  private long readVarlong() {
    long unsigned = readSmall();
    if (unsigned < 0) {
      unsigned = readUnsigned(MAX_VARLONG_BYTES);
    }
    return (unsigned >>> 1) ^ -(unsigned & 1);
  }

  /// Reads a number of one or two bytes, as nearly all numbers of a record are. Returns -1 if the
  /// next number needs [#readUnsigned].
  private int readSmall() {
    if (limit - read < 2) {
      return -1;
    }
    int first = data.get(read);
    int value = first >= 0 ? first : (first & 0x7f) | (data.get(read + 1) << 7);
    int next = read + (first >= 0 ? 1 : 2);
    if (value < 0 || passed + next > recordEnd) {
      return -1;
    }
    read = next;
    return value;
  }

  private int readUnsignedInt() {
    long value = readUnsigned(MAX_VARINT_BYTES);
    if (value >>> 32 != 0) {
      throw malformedNumber();
    }
    return (int) value;
  }

  private long readUnsigned(int maxBytes) {
    long value = 0;
    int count = (int) Math.min(Math.min(available(maxBytes), maxBytes), recordEnd - position());
    for (int i = 0; i < count; i++) {
      byte next = data.get(read + i);
      value |= (long) (next & 0x7f) << (7 * i);
      if (next >= 0) {
        // The tenth byte holds the 64th bit only.
        if (i == MAX_VARLONG_BYTES - 1 && next > 1) {
          throw malformedNumber();
        }
        read += i + 1;
        return value;
      }
    }
    throw count == maxBytes ? malformedNumber() : invalid("a truncated number");
  }

  private InvalidBatchException malformedNumber() {
    return invalid("a malformed variable-length number");
  }

  private InvalidBatchException invalid(String what) {
    return new InvalidBatchException(
        ErrorCode.INVALID_RECORD, "record " + index + " of the batch has " + what);
  }

  /// The index of the record in its batch, from 0.
  public int index() {
    return index;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  public int offsetDelta() {
    return offsetDelta;
  }

  /// The time of the record, in milliseconds since the epoch.
  public long timestamp() {
    return hasAppendTime ? appendTime : baseTimestamp + timestampDelta;
  }

  /// The stored delta to the base timestamp of the batch, even if the batch has log append time.
  public long timestampDelta() {
    return timestampDelta;
  }

  public boolean hasKey() {
    return hasKey;
  }

  /// Makes [#keyHash] available from the next record on.
  public void hashKeys() {
    hashesKeys = true;
  }

  /// The FNV-1a hash of the key; [#NO_HASH] for a null key, and without [#hashKeys].
  public long keyHash() {
    return keyHash;
  }

  /// The time in the header [QueueHeaders#DELIVER_AT], [QueueHeaders#NO_TIME] or
  /// [QueueHeaders#INVALID_TIME].
  public long deliverAtMs() {
    return deliverAtMs;
  }

  /// The hash of the header [QueueHeaders#ONLY_GROUP] ([#hashOf]), or [#NO_HASH].
  public long onlyGroupHash() {
    return onlyGroupHash;
  }

  /// Frees the memory of the codec.
  @Override
  public void close() {
    if (source != null && !isClosed) {
      isClosed = true;
      source.close();
      ScratchMemory.giveBack(data);
    }
  }
}
