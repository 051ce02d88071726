package io.millrace.schema.protobuf;

import com.google.protobuf.Any;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Walks a payload before Protobuf's library builds its message, which takes up to a hundred times
/// its size. It accounts for that memory, and limits the depth also through `google.protobuf.Any`,
/// where the library has no limit.
final class MessageSurvey {
  private static final int MAX_DEPTH = 100;
  private static final int MESSAGE_BYTES = 200;
  private static final int FIELD_BYTES = 48;
  private static final int UNKNOWN_FIELD_BYTES = 300;

  private final JsonFormat.TypeRegistry types;
  private final RecordMemory memory;
  private final Set<String> unknownTypes = new TreeSet<>();

  private MessageSurvey(JsonFormat.TypeRegistry types, RecordMemory memory) {
    this.types = types;
    this.memory = memory;
  }

  /// Returns the names of the types inside an `Any` that are not among `types`.
  static Set<String> of(
      Descriptor message, byte[] payload, JsonFormat.TypeRegistry types, RecordMemory memory)
      throws IOException {
    MessageSurvey survey = new MessageSurvey(types, memory);
    survey.message(message, CodedInputStream.newInstance(payload), 0);
    return survey.unknownTypes;
  }

  /// Reads to the limit of the stream, or to the end of a group.
  ///
  /// @param type null for an unknown group
  private void message(@Nullable Descriptor type, CodedInputStream in, int depth)
      throws IOException {
    if (depth > MAX_DEPTH) {
      throw new SchemaException("it is nested more than " + MAX_DEPTH + " deep");
    }
    memory.take(MESSAGE_BYTES + (type == null ? 0 : 4L * type.getOneofCount()));
    if (type != null && UnknownAnys.isAny(type)) {
      any(in, depth);
      return;
    }
    for (int tag = in.readTag();
        tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP;
        tag = in.readTag()) {
      field(
          type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)),
          tag,
          in,
          depth);
    }
  }

  private void field(@Nullable FieldDescriptor field, int tag, CodedInputStream in, int depth)
      throws IOException {
    int wireType = WireFormat.getTagWireType(tag);
    boolean isExpected = field != null && field.getLiteType().getWireType() == wireType;
    Descriptor inner =
        field != null && isExpected && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            ? field.getMessageType()
            : null;
    memory.take(isExpected ? FIELD_BYTES : UNKNOWN_FIELD_BYTES);
    if (wireType == WireFormat.WIRETYPE_START_GROUP) {
      message(inner, in, depth + 1);
    } else if (wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      in.skipField(tag);
    } else if (inner != null) {
      int outer = in.pushLimit(in.readRawVarint32());
      message(inner, in, depth + 1);
      in.popLimit(outer);
    } else {
      int length = in.readRawVarint32();
      in.skipRawBytes(length);
      memory.take((long) length * (field != null && field.isPackable() ? packedBytes(field) : 4));
    }
  }

  /// The heap for a byte of a packed field, which may be a whole value.
  private static int packedBytes(FieldDescriptor field) {
    if (field.getType() == FieldDescriptor.Type.ENUM) {
      return UNKNOWN_FIELD_BYTES / 4; // the library makes a descriptor for an unknown number
    }
    return field.getLiteType().getWireType() == WireFormat.WIRETYPE_VARINT ? 16 : 8;
  }

  /// The library keeps the bytes, and builds their message when it prints it.
  private void any(CodedInputStream in, int depth) throws IOException {
    String url = "";
    byte[] value = new byte[0];
    for (int tag = in.readTag();
        tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP;
        tag = in.readTag()) {
      if (tag == (Any.TYPE_URL_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        url = in.readString();
        memory.take(2L * url.length());
      } else if (tag == (Any.VALUE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        value = in.readByteArray();
        memory.take(2L * value.length);
      } else {
        field(null, tag, in, depth);
      }
    }
    Descriptor type = types.find(UnknownAnys.typeName(url));
    if (type != null) {
      message(type, CodedInputStream.newInstance(value), depth + 1);
    } else if (!url.isEmpty() && unknownTypes.add(UnknownAnys.typeName(url))) {
      memory.take(UnknownAnys.TYPE_BYTES);
    }
  }
}
