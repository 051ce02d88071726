package io.millrace.schema.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Lets JSON have a `google.protobuf.Any` whose type the schema does not import, as
/// `{"@type":"...","undecoded_base64":"..."}`. The library converts only types that it knows, so
/// each such type gets a stand-in with that one field, and the bytes are wrapped in it.
final class UnknownAnys {
  /// The heap of a stand-in.
  static final int TYPE_BYTES = 4000;

  private static final String FIELD = "undecoded_base64";

  private final JsonFormat.TypeRegistry all;
  private final Set<String> names;

  /// @param names of the types that the file of `message` and its imports lack
  UnknownAnys(Descriptor message, Set<String> names) throws SchemaException {
    JsonFormat.TypeRegistry.Builder types = JsonFormat.TypeRegistry.newBuilder().add(message);
    for (String name : names) {
      types.add(standIn(name));
    }
    this.all = types.build();
    this.names = names;
  }

  static boolean isAny(Descriptor type) {
    return type.getFullName().equals("google.protobuf.Any");
  }

  static String typeName(String url) {
    return url.substring(url.lastIndexOf('/') + 1);
  }

  /// Returns the types that JSON names in `@type`, and that are not among `known`.
  static Set<String> namedIn(JsonNode json, JsonFormat.TypeRegistry known) {
    Set<String> names = new TreeSet<>();
    ArrayDeque<JsonNode> open = new ArrayDeque<>(List.of(json));
    while (!open.isEmpty()) {
      JsonNode next = open.remove();
      next.forEach(open::add);
      String name = typeName(next.path("@type").asText());
      if (next.has(FIELD) && next.has("@type") && known.find(name) == null) {
        names.add(name);
      }
    }
    return names;
  }

  /// Whether JSON may have a stand-in.
  static boolean mayBeIn(String json) {
    return json.contains(FIELD);
  }

  private static Descriptor standIn(String name) throws SchemaException {
    int dot = name.lastIndexOf('.');
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder()
            .setName("stand-in " + name)
            .setSyntax("proto3")
            .setPackage(name.substring(0, Math.max(0, dot)));
    file.addMessageTypeBuilder()
        .setName(name.substring(dot + 1))
        .addFieldBuilder()
        .setName(FIELD)
        .setNumber(1)
        .setType(FieldDescriptorProto.Type.TYPE_BYTES);
    try {
      return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]).getMessageType(0);
    } catch (DescriptorValidationException e) {
      throw new SchemaException(
          "'" + Json.excerpt(name) + "' in an Any is not the name of a type", e);
    }
  }

  /// The known types and the stand-ins.
  JsonFormat.TypeRegistry types() {
    return all;
  }

  /// Wraps the bytes of unknown types in their stand-ins.
  Message wrap(Message message) throws InvalidProtocolBufferException {
    return convert(message, bytes -> BytesValue.of(bytes).toByteString());
  }

  Message unwrap(Message message) throws InvalidProtocolBufferException {
    return convert(message, bytes -> BytesValue.parseFrom(bytes).getValue());
  }

  /// A stand-in is encoded like a `BytesValue`.
  private interface Conversion {
    ByteString apply(ByteString bytes) throws InvalidProtocolBufferException;
  }

  private Message convert(Message message, Conversion conversion)
      throws InvalidProtocolBufferException {
    if (isAny(message.getDescriptorForType())) {
      return convertAny(message, conversion);
    }
    Message.Builder result = message.toBuilder();
    for (FieldDescriptor field : message.getAllFields().keySet()) {
      if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        continue;
      }
      if (field.isRepeated()) {
        List<Message> items = new ArrayList<>();
        for (Object item : (List<?>) message.getField(field)) {
          items.add(convert((Message) item, conversion));
        }
        result.setField(field, items);
      } else {
        result.setField(field, convert((Message) message.getField(field), conversion));
      }
    }
    return result.buildPartial();
  }

  private Message convertAny(Message message, Conversion conversion)
      throws InvalidProtocolBufferException {
    Any any = Any.parseFrom(message.toByteString());
    String name = typeName(any.getTypeUrl());
    Descriptor type = all.find(name);
    if (type == null) {
      return message;
    }
    ByteString value =
        names.contains(name)
            ? conversion.apply(any.getValue())
            : convert(DynamicMessage.parseFrom(type, any.getValue()), conversion).toByteString();
    return DynamicMessage.parseFrom(
        message.getDescriptorForType(), any.toBuilder().setValue(value).build().toByteString());
  }
}
