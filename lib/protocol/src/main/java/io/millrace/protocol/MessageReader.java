package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the protocol's primitive types from the bytes of one message.
///
/// The bytes are untrusted. Each length is checked against the remaining bytes before anything is
/// allocated, and the total number of array elements is limited, so memory use is proportional to
/// the message size. Invalid input throws a [MalformedMessageException].
///
/// A reader serves one thread and one message. The `ByteBuffer`s and [RecordData] that it returns
/// are slices of the source buffer.
public final class MessageReader {
  /// The default limit for the elements of all arrays in a message, including nested ones. No real
  /// request has nearly as many.
  public static final int DEFAULT_ELEMENT_LIMIT = 1_000_000;

  /// The approximate heap size of a string or an array element, without its content.
  private static final int OBJECT_BYTES = 48;

  /// The longest string that the protocol can carry, in bytes.
  private static final int LONGEST_STRING = Short.MAX_VALUE;

  private final ByteBuffer buffer;
  private final int start;
  private final int elementLimit;
  private final long heapLimit;
  private long elementCount;
  private long heapBytes;
  private boolean replacesInvalidText;

  /// Reads the remaining bytes of `buffer` without moving its position.
  public MessageReader(ByteBuffer buffer) {
    this(buffer, DEFAULT_ELEMENT_LIMIT);
  }

  public MessageReader(ByteBuffer buffer, int elementLimit) {
    this(buffer, elementLimit, Long.MAX_VALUE);
  }

  /// @param heapLimit the approximate number of bytes that the message may take on the heap. Beyond
  ///   that, reading throws a [LargeMessageException]. Record batches do not count, because they
  ///   are not copied
  public MessageReader(ByteBuffer buffer, int elementLimit, long heapLimit) {
    this.heapLimit = heapLimit;
    this.buffer = buffer.duplicate();
    this.start = buffer.position();
    this.elementLimit = elementLimit;
  }

  /// The number of unread bytes. If there are any after a message was read, they are trailing
  /// bytes, which Kafka ignores.
  public int remaining() {
    return buffer.remaining();
  }

  public byte readInt8() {
    require(1);
    return buffer.get();
  }

  public short readInt16() {
    require(2);
    return buffer.getShort();
  }

  public int readUint16() {
    return readInt16() & 0xffff;
  }

  public int readInt32() {
    require(4);
    return buffer.getInt();
  }

  public long readUint32() {
    return readInt32() & 0xffff_ffffL;
  }

  public long readInt64() {
    require(8);
    return buffer.getLong();
  }

  public double readFloat64() {
    require(8);
    return buffer.getDouble();
  }

  public boolean readBool() {
    return readInt8() != 0;
  }

  public Uuid readUuid() {
    require(16);
    long high = buffer.getLong();
    long low = buffer.getLong();
    return (high | low) == 0 ? Uuid.ZERO : new Uuid(high, low);
  }

  /// Reads a number from 0 to 2^31-1, in groups of seven bits, lowest first. Redundant groups are
  /// malformed, so each number has exactly one encoding.
  public int readUnsignedVarint() {
    int first = readInt8();
    if (first >= 0) {
      return first;
    }
    int value = first & 0x7f;
    for (int shift = 7; shift <= 28; shift += 7) {
      int next = readInt8();
      if (shift == 28 && (next & 0xf8) != 0) {
        throw malformed("a varint above 2^31-1");
      }
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        if (next == 0) {
          throw malformed("a varint that is longer than its value needs");
        }
        return value;
      }
    }
    throw malformed("a varint of more than 5 bytes");
  }

  public String readString(boolean flexible) {
    return nonNull(readNullableString(flexible), "string");
  }

  public @Nullable String readNullableString(boolean flexible) {
    int length = flexible ? readUnsignedVarint() - 1 : readInt16();
    if (length < 0) {
      requireNullLength(length, "string");
      return null;
    }
    if (length > LONGEST_STRING) {
      throw malformed("a string of " + length + " bytes: 32767 are allowed");
    }
    requireLength(length, "string");
    countHeap(OBJECT_BYTES + length);
    return decodeUtf8(length);
  }

  public ByteBuffer readBytes(boolean flexible) {
    return nonNull(readNullableBytes(flexible), "byte string");
  }

  public @Nullable ByteBuffer readNullableBytes(boolean flexible) {
    ByteBuffer bytes = readNullableSlice(flexible);
    countHeap(bytes == null ? 0 : bytes.remaining()); // a caller that keeps them copies them
    return bytes;
  }

  private @Nullable ByteBuffer readNullableSlice(boolean flexible) {
    int length = flexible ? readUnsignedVarint() - 1 : readInt32();
    if (length < 0) {
      requireNullLength(length, "byte string");
      return null;
    }
    requireLength(length, "byte string");
    return slice(length);
  }

  public RecordData readRecords(boolean flexible) {
    return new RecordData.Buffer(nonNull(readNullableSlice(flexible), "byte string"));
  }

  public @Nullable RecordData readNullableRecords(boolean flexible) {
    ByteBuffer bytes = readNullableSlice(flexible);
    return bytes == null ? null : new RecordData.Buffer(bytes);
  }

  /// The number of elements of an array that may not be null.
  ///
  /// @param elementSize the minimum size of an element in bytes
  public int readArrayLength(boolean flexible, int elementSize) {
    int count = readNullableArrayLength(flexible, elementSize);
    if (count < 0) {
      throw malformed("a null array in a non-nullable field");
    }
    return count;
  }

  /// The number of elements of an array, -1 for a null array.
  public int readNullableArrayLength(boolean flexible, int elementSize) {
    int count = flexible ? readUnsignedVarint() - 1 : readInt32();
    if (count < 0) {
      requireNullLength(count, "array");
      return -1;
    }
    countElements(count, elementSize);
    return count;
  }

  public List<Byte> readInt8List(int count) {
    List<Byte> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readInt8());
    }
    return Collections.unmodifiableList(list);
  }

  public List<Short> readInt16List(int count) {
    List<Short> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readInt16());
    }
    return Collections.unmodifiableList(list);
  }

  public List<Integer> readInt32List(int count) {
    List<Integer> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readInt32());
    }
    return Collections.unmodifiableList(list);
  }

  public List<Long> readInt64List(int count) {
    List<Long> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readInt64());
    }
    return Collections.unmodifiableList(list);
  }

  public List<Uuid> readUuidList(int count) {
    List<Uuid> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readUuid());
    }
    return Collections.unmodifiableList(list);
  }

  public List<String> readStringList(int count, boolean flexible) {
    List<String> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readString(flexible));
    }
    return Collections.unmodifiableList(list);
  }

  /// Whether a nullable struct follows.
  public boolean readStructPresence() {
    return readInt8() >= 0;
  }

  /// The number of tagged fields at the end of a struct.
  public int readTaggedFieldCount() {
    int count = readUnsignedVarint();
    countElements(count, 2);
    return count;
  }

  /// Reads the next tag. `previous` is the preceding tag, or -1.
  public int readTag(int previous) {
    int tag = readUnsignedVarint();
    if (tag <= previous) {
      throw malformed("tag " + tag + " after tag " + previous);
    }
    return tag;
  }

  /// Reads the size of a tagged field, and limits the reader to it. Returns the argument for
  /// [#leaveTaggedField].
  public int enterTaggedField() {
    int size = readUnsignedVarint();
    requireLength(size, "tagged field");
    int outerLimit = buffer.limit();
    buffer.limit(buffer.position() + size);
    return outerLimit;
  }

  /// Reads the rest of a tagged field as UTF-8.
  public String readText() {
    countHeap(OBJECT_BYTES + buffer.remaining());
    return decodeUtf8(buffer.remaining());
  }

  /// Reads elements up to the end of a tagged field.
  public <T> List<T> readToEnd(Function<MessageReader, T> element) {
    List<T> all = new ArrayList<>();
    while (buffer.hasRemaining()) {
      countHeap(2 * OBJECT_BYTES);
      all.add(element.apply(this));
    }
    return Collections.unmodifiableList(all);
  }

  public void leaveTaggedField(int outerLimit) {
    if (buffer.hasRemaining()) {
      throw malformed("a tagged field with " + buffer.remaining() + " bytes too many");
    }
    buffer.limit(outerLimit);
  }

  /// Adds the content of an unknown tagged field to `earlier`, which is empty or comes from this
  /// method.
  public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> earlier, int tag) {
    int size = readUnsignedVarint();
    requireLength(size, "tagged field");
    List<RawTaggedField> fields = earlier.isEmpty() ? new ArrayList<>() : earlier;
    fields.add(new RawTaggedField(tag, slice(size)));
    return fields;
  }

  /// Sets whether invalid UTF-8 is read as question marks instead of being rejected. The
  /// replacement never makes a string longer.
  public void replaceInvalidText(boolean isReplaced) {
    replacesInvalidText = isReplaced;
  }

  /// Reads all tagged fields of a struct whose schema defines none.
  public List<RawTaggedField> readUnknownTaggedFields() {
    int count = readTaggedFieldCount();
    List<RawTaggedField> fields = List.of();
    int tag = -1;
    for (int i = 0; i < count; i++) {
      tag = readTag(tag);
      fields = readUnknownTaggedField(fields, tag);
    }
    return count == 0 ? fields : Collections.unmodifiableList(fields);
  }

  private void countElements(int count, int elementSize) {
    if (count > buffer.remaining() / elementSize) {
      throw malformed(count + " elements in " + buffer.remaining() + " bytes");
    }
    elementCount += count;
    if (elementCount > elementLimit) {
      throw malformed("more than " + elementLimit + " elements in one message");
    }
    countHeap((long) OBJECT_BYTES * count);
  }

  /// The approximate heap of what has been read.
  public long heapBytes() {
    return heapBytes;
  }

  private void countHeap(long bytes) {
    heapBytes += bytes;
    if (heapBytes > heapLimit) {
      throw new LargeMessageException(
          "a message that takes more than " + heapLimit + " bytes of memory");
    }
  }

  private String decodeUtf8(int length) {
    if (length == 0) {
      return "";
    }
    int position = buffer.position();
    buffer.position(position + length);
    String text;
    if (buffer.hasArray()) {
      int offset = buffer.arrayOffset() + position;
      text = new String(buffer.array(), offset, length, StandardCharsets.UTF_8);
    } else {
      byte[] bytes = new byte[length];
      buffer.get(position, bytes);
      text = new String(bytes, StandardCharsets.UTF_8);
    }
    // The JDK's fast decoder replaces invalid UTF-8 by this character.
    if (text.indexOf('\ufffd') >= 0) {
      return decodeSlowly(buffer.slice(position, length));
    }
    return text;
  }

  private String decodeSlowly(ByteBuffer bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    if (replacesInvalidText) {
      decoder.onMalformedInput(CodingErrorAction.REPLACE).replaceWith("?");
    }
    try {
      return decoder.decode(bytes).toString();
    } catch (CharacterCodingException e) {
      throw malformed("a string that is not UTF-8");
    }
  }

  private ByteBuffer slice(int length) {
    ByteBuffer slice = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    return slice;
  }

  private void require(int length) {
    if (buffer.remaining() < length) {
      throw malformed("the end of the message where " + length + " bytes should follow");
    }
  }

  private void requireLength(int length, String what) {
    if (length > buffer.remaining()) {
      throw malformed(
          "a %s of %d bytes where %d are left".formatted(what, length, buffer.remaining()));
    }
  }

  private void requireNullLength(int length, String what) {
    if (length != -1) {
      throw malformed("a " + what + " of length " + length);
    }
  }

  private <T> T nonNull(@Nullable T value, String what) {
    if (value == null) {
      throw malformed("a null " + what + " in a non-nullable field");
    }
    return value;
  }

  private MalformedMessageException malformed(String what) {
    return new MalformedMessageException(
        what + ", up to byte " + (buffer.position() - start) + " of the message");
  }
}
