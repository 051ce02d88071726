package io.millrace.schema.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// A Protobuf schema. Clients send it as text or as a `FileDescriptorProto` in base64. Both become
/// a descriptor, from which the canonical text is printed, so both forms get the same ID.
public final class ProtobufSchema implements ParsedSchema {
  private final FileDescriptor file;
  private final String canonical;
  private final Map<Descriptor, MessageType> types = new ConcurrentHashMap<>();

  private ProtobufSchema(FileDescriptor file) throws SchemaException {
    this.file = file;
    this.canonical = ProtoPrinter.print(file, false);
  }

  public static ProtobufSchema parse(SchemaSource source) throws SchemaException {
    try {
      return new ProtobufSchema(
          new ProtoFiles(source.dependencies()).link("default", source.text()));
    } catch (StackOverflowError e) {
      throw new SchemaException("it is nested too deep", e);
    }
  }

  /// The canonical text of a generated or dynamic file.
  public static String textOf(FileDescriptor file) throws SchemaException {
    return ProtoPrinter.print(file, false);
  }

  /// Whether schemas may import this file without a reference.
  public static boolean isBuiltIn(String path) {
    return BuiltInFiles.has(path);
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() {
    try {
      return ProtoPrinter.print(file, true);
    } catch (SchemaException e) {
      throw new UncheckedIOException("the same file was printed before", e);
    }
  }

  /// Like [#normalized], but it does not depend on where maps stand among nested messages either.
  /// Source text and the descriptor that protoc makes of it differ in that.
  public String unordered() {
    try {
      return ProtoPrinter.printUnordered(file);
    } catch (SchemaException e) {
      throw new UncheckedIOException("the same file was printed before", e);
    }
  }

  /// Whether a schema is given as a `FileDescriptorProto` in base64, and not as source.
  public static boolean isDescriptor(String text) {
    return ProtoFiles.isDescriptor(text.strip());
  }

  /// The `FileDescriptorProto` in base64.
  public String serialized() {
    return Base64.getEncoder().encodeToString(file.toProto().toByteArray());
  }

  @Override
  public List<Incompatibility> problemsReading(ParsedSchema writer, boolean isLenient) {
    return ProtobufCompatibility.problems(file, ((ProtobufSchema) writer).file);
  }

  /// The indexes are a count and that many numbers. A count of zero means the first message.
  @Override
  public RecordType select(ByteBuffer afterId) throws SchemaException {
    int count = zigzag(afterId);
    if (count < 0) {
      throw new SchemaException("it has no message indexes after the schema ID");
    }
    Descriptor message = null;
    for (int i = 0; i < Math.max(1, count); i++) {
      int index = count == 0 ? 0 : zigzag(afterId);
      int choices = message == null ? file.getMessageTypeCount() : message.getNestedTypeCount();
      if (index < 0 || index >= choices) {
        throw new SchemaException(
            "it has the message index %d, but the schema has %d messages there"
                .formatted(index, choices));
      }
      message = message == null ? file.getMessageType(index) : message.getNestedType(index);
    }
    return typeOf(Objects.requireNonNull(message));
  }

  private static int zigzag(ByteBuffer bytes) throws SchemaException {
    int value = 0;
    for (int shift = 0; shift < Integer.SIZE && bytes.hasRemaining(); shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return CodedInputStream.decodeZigZag32(value);
      }
    }
    throw new SchemaException("it has no message indexes after the schema ID");
  }

  @Override
  public RecordType select(String name) throws SchemaException {
    List<Descriptor> all = ProtoFiles.messages(file);
    for (Descriptor message : all) {
      if (name.isEmpty() || message.getFullName().equals(name)) {
        return typeOf(message);
      }
    }
    throw new SchemaException(
        "the schema has no message '%s', only %s"
            .formatted(
                Json.excerpt(name),
                Json.excerpt(all.stream().map(Descriptor::getFullName).toList().toString())));
  }

  private MessageType typeOf(Descriptor message) {
    MessageType known = types.get(message);
    return known != null ? known : types.computeIfAbsent(message, MessageType::new);
  }
}
