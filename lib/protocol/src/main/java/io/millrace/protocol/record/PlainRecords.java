package io.millrace.protocol.record;

import java.nio.ByteBuffer;

/// A quick check of uncompressed records that are as clients usually write them: well-formed,
/// numbered from 0, with short numbers. It accepts only what [RecordScanner] accepts, at a fraction
/// of the cost per record. A batch that it does not accept gets the full check, which also says
/// what is wrong.
final class PlainRecords {
  /// The smallest record: size, attributes, two deltas, two sizes and the header count.
  private static final int MIN_RECORD_BYTES = 7;

  /// The value of a number that is too long or crosses the end of the batch.
  private static final int UNUSUAL = Integer.MIN_VALUE;

  private final ByteBuffer data;
  private final int limit;
  private int position;
  private int minTimestampDelta = Integer.MAX_VALUE;
  private int maxTimestampDelta = Integer.MIN_VALUE;
  private boolean allHaveKeys = true;

  /// @param records the bytes of a batch after its header
  PlainRecords(ByteBuffer records) {
    this.data = records;
    this.position = records.position();
    this.limit = records.limit();
  }

  /// Returns whether the bytes are exactly `count` usual records, at least one.
  boolean scan(int count) {
    int lowest = Integer.MAX_VALUE;
    int highest = Integer.MIN_VALUE;
    int keySizes = 0;
    for (int index = 0; index < count; index++) {
      if (limit - position < MIN_RECORD_BYTES) {
        return false;
      }
      int size = readVarint();
      if (size < 0 || size > limit - position) {
        return false;
      }
      int end = position + size;
      position++; // record attributes: unused
      int timestampDelta = readVarint();
      if (timestampDelta == UNUSUAL || readVarint() != index) {
        return false;
      }
      int keySize = skipSized();
      if (keySize < -1 || skipSized() < -1 || !skipHeaders() || position != end) {
        return false;
      }
      keySizes |= keySize;
      lowest = Math.min(lowest, timestampDelta);
      highest = Math.max(highest, timestampDelta);
    }
    minTimestampDelta = lowest;
    maxTimestampDelta = highest;
    allHaveKeys = keySizes >= 0;
    return count > 0 && position == limit;
  }

  private boolean skipHeaders() {
    int count = readVarint();
    for (int i = 0; i < count; i++) {
      int keySize = skipSized();
      if (keySize < 0 || isDeliveryTime(keySize) || skipSized() < -1) {
        return false;
      }
    }
    return count >= 0;
  }

  /// Whether the header key that was just skipped announces a delivery time, which needs checking.
  private boolean isDeliveryTime(int keySize) {
    return keySize == RecordScanner.DELIVER_AT.remaining()
        && data.slice(position - keySize, keySize).equals(RecordScanner.DELIVER_AT);
  }

  /// Skips a size and that many bytes. Returns the size, which is -1 for null.
  private int skipSized() {
    int size = readVarint();
    if (size > limit - position) {
      return UNUSUAL;
    }
    position += Math.max(size, 0);
    return size;
  }

  private int readVarint() {
    if (position >= limit) {
      return UNUSUAL;
    }
    int first = data.get(position++);
    return first >= 0 ? (first >>> 1) ^ -(first & 1) : readRest(first & 0x7f);
  }

  /// Reads up to three more bytes of a number.
  private int readRest(int lowBits) {
    int unsigned = lowBits;
    for (int shift = 7; shift <= 21 && position < limit; shift += 7) {
      int next = data.get(position++);
      unsigned |= (next & 0x7f) << shift;
      if (next >= 0) {
        return (unsigned >>> 1) ^ -(unsigned & 1);
      }
    }
    return UNUSUAL;
  }

  int minTimestampDelta() {
    return minTimestampDelta;
  }

  int maxTimestampDelta() {
    return maxTimestampDelta;
  }

  boolean allHaveKeys() {
    return allHaveKeys;
  }
}
