package io.millrace.schema.model;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Reads the primitives that Avro and Protobuf share, for validation. It allocates nothing.
public final class Payload {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final long HIGH_BITS = 0x8080808080808080L;

  private final byte[] bytes;
  private int position;
  private int end;

  public Payload(byte[] bytes, int length) {
    this.bytes = bytes;
    this.end = length;
  }

  /// A payload that does not match its schema. Callers add the path as the exception passes them.
  public static final class Mismatch extends Exception {
    private static final long serialVersionUID = 1;
    private static final int MAX_PATH = 200;

    private String path = "";

    /// @param problem completes a sentence that begins with the field
    public Mismatch(String problem) {
      super(problem, null, false, false);
    }

    public Mismatch inside(String field) {
      if (path.length() < MAX_PATH) {
        path = path.isEmpty() ? field : field + "." + path;
      }
      return this;
    }

    public SchemaException toException() {
      return new SchemaException(
          (path.isEmpty() ? "it " : "field " + Json.excerpt(path) + " ") + getMessage());
    }
  }

  public int remaining() {
    return end - position;
  }

  /// Restricts reading to the next `length` bytes. Returns the value for [#leave].
  public int enter(long length) throws Mismatch {
    int outer = end;
    end = position + checked(length);
    return outer;
  }

  public void leave(int outer) {
    end = outer;
  }

  @CanIgnoreReturnValue
  public long varint() throws Mismatch {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      if (position == end) {
        throw new Mismatch("ends too early");
      }
      byte next = bytes[position++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new Mismatch("has a number with too many bytes");
  }

  @CanIgnoreReturnValue
  public long zigzag() throws Mismatch {
    long value = varint();
    return (value >>> 1) ^ -(value & 1);
  }

  public void skip(long length) throws Mismatch {
    position += checked(length);
  }

  public void skipUtf8(long length) throws Mismatch {
    int from = position;
    skip(length);
    if (!isUtf8(bytes, from, position)) {
      throw new Mismatch("is not UTF-8");
    }
  }

  private int checked(long length) throws Mismatch {
    if (length < 0 || length > remaining()) {
      throw new Mismatch("needs " + length + " bytes where " + remaining() + " are left");
    }
    return (int) length;
  }

  /// Whether the bytes are well-formed UTF-8, without overlong forms and surrogates.
  public static boolean isUtf8(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to) {
      if (to - at >= Long.BYTES && ((long) LONGS.get(bytes, at) & HIGH_BITS) == 0) {
        at += Long.BYTES;
      } else if (bytes[at] >= 0) {
        at++;
      } else {
        int length = sequenceLength(bytes, at, to);
        if (length == 0) {
          return false;
        }
        at += length;
      }
    }
    return true;
  }

  /// The length of the multi-byte sequence at `at`; 0 if it is malformed.
  private static int sequenceLength(byte[] bytes, int at, int to) {
    int length = Integer.numberOfLeadingZeros(~bytes[at] << 24);
    if (length < 2 || length > 4 || to - at < length) {
      return 0;
    }
    int code = bytes[at] & (0x7f >> length);
    for (int i = 1; i < length; i++) {
      if ((bytes[at + i] & 0xc0) != 0x80) {
        return 0;
      }
      code = code << 6 | (bytes[at + i] & 0x3f);
    }
    int lowest = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000;
    boolean isSurrogate = code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE;
    return code >= lowest && code <= Character.MAX_CODE_POINT && !isSurrogate ? length : 0;
  }
}
