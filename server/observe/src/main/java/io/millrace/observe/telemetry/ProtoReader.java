package io.millrace.observe.telemetry;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Reads the fields of a Protocol Buffers message, one after the other. A field that the caller
/// does not ask for is skipped.
///
/// ```java
/// while (reader.next()) {
///   switch (reader.field()) {
///     case 1 -> name = reader.text();
///     default -> {}
///   }
/// }
/// ```
final class ProtoReader {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED32 = 5;
  private static final int MAX_VARINT_BITS = 64;

  private final ByteBuffer message;
  private int tag;
  private boolean isRead = true;

  ProtoReader(ByteBuffer message) {
    this.message = message.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Moves to the next field. Returns false at the end.
  ///
  /// @throws IllegalArgumentException from this and all other methods if the bytes are not a valid
  ///   message
  boolean next() {
    if (!isRead) {
      skip();
    }
    if (!message.hasRemaining()) {
      return false;
    }
    tag = (int) varint();
    isRead = false;
    return true;
  }

  int field() {
    return tag >>> 3;
  }

  private void skip() {
    switch (tag & 7) {
      case VARINT -> varint();
      case FIXED64 -> take(Long.BYTES);
      case BYTES -> bytes();
      case FIXED32 -> take(Integer.BYTES);
      default -> throw new IllegalArgumentException("a field of type " + (tag & 7));
    }
  }

  private ByteBuffer take(long length) {
    if (length < 0 || length > message.remaining()) {
      throw new IllegalArgumentException("a field of " + length + " bytes exceeds the message");
    }
    ByteBuffer taken = message.slice(message.position(), (int) length);
    message.position(message.position() + (int) length);
    return taken.order(ByteOrder.LITTLE_ENDIAN);
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < MAX_VARINT_BITS; shift += 7) {
      try {
        byte next = message.get();
        value |= (long) (next & 0x7f) << shift;
        if (next >= 0) {
          return value;
        }
      } catch (BufferUnderflowException e) {
        throw new IllegalArgumentException("a truncated varint", e);
      }
    }
    throw new IllegalArgumentException("a number of more than 64 bits");
  }

  private void expect(int type) {
    if ((tag & 7) != type) {
      throw new IllegalArgumentException("field " + field() + " has type " + (tag & 7));
    }
    isRead = true;
  }

  long number() {
    expect(VARINT);
    return varint();
  }

  long fixed64() {
    expect(FIXED64);
    return take(Long.BYTES).getLong();
  }

  double real() {
    return Double.longBitsToDouble(fixed64());
  }

  private ByteBuffer bytes() {
    return take(varint());
  }

  String text() {
    expect(BYTES);
    return StandardCharsets.UTF_8.decode(bytes()).toString();
  }

  ProtoReader message() {
    expect(BYTES);
    return new ProtoReader(bytes());
  }
}
