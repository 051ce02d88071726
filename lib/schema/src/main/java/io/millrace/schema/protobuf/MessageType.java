package io.millrace.schema.protobuf;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.JsonOutput;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A message of a Protobuf schema. Its JSON is the standard mapping, with the schema's field names.
final class MessageType implements RecordType {
  private final Descriptor message;
  private final ProtobufValidator validator;
  private volatile JsonFormat.@Nullable TypeRegistry anyTypes;

  MessageType(Descriptor message) {
    this.message = message;
    this.validator = new ProtobufValidator(message);
  }

  @Override
  public String name() {
    return message.getFullName();
  }

  @Override
  public byte[] selector() {
    ArrayDeque<Integer> numbers = new ArrayDeque<>();
    for (Descriptor each = message; each != null; each = each.getContainingType()) {
      numbers.push(each.getIndex());
    }
    if (numbers.size() > 1 || message.getIndex() > 0) {
      numbers.push(numbers.size());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int number : numbers) {
      int rest = CodedOutputStream.encodeZigZag32(number);
      for (; rest > 0x7f; rest >>>= 7) {
        bytes.write((rest & 0x7f) | 0x80);
      }
      bytes.write(rest);
    }
    return bytes.toByteArray();
  }

  @Override
  public void validate(byte[] payload, int length, RecordMemory memory) throws SchemaException {
    validator.validate(payload, length);
  }

  @Override
  public FieldReader fields() throws SchemaException {
    return ProtobufFields.of(message, MessageType::new);
  }

  @Override
  public String toJson(byte[] payload, RecordMemory memory) throws IOException {
    try {
      long before = memory.left();
      Set<String> unknown = MessageSurvey.of(message, payload, anyTypes(), memory);
      if (unknown.isEmpty()) {
        return print(DynamicMessage.parseFrom(message, payload), anyTypes(), memory);
      }
      memory.take(before - memory.left()); // for the copy with stand-ins
      UnknownAnys anys = new UnknownAnys(message, unknown);
      return print(anys.wrap(DynamicMessage.parseFrom(message, payload)), anys.types(), memory);
    } catch (InvalidProtocolBufferException | IllegalArgumentException | StackOverflowError e) {
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  private static String print(Message value, JsonFormat.TypeRegistry types, RecordMemory memory)
      throws IOException {
    JsonFormat.Printer printer =
        JsonFormat.printer()
            .usingTypeRegistry(types)
            .preservingProtoFieldNames()
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();
    String json = JsonOutput.collect(memory, out -> printer.appendTo(value, out));
    memory.take(2L * json.length());
    return Json.compact(json, memory);
  }

  @Override
  public byte[] fromJson(String json, RecordMemory memory) throws IOException {
    // The library's parser would accept much that is not JSON.
    String text = Json.compact(json, memory);
    // It builds a tree of JSON, and then the message.
    memory.take(3 * Json.treeBytes(text));
    Set<String> unknown =
        UnknownAnys.mayBeIn(text)
            ? UnknownAnys.namedIn(Json.tree(text, memory), anyTypes())
            : Set.of();
    memory.take((long) UnknownAnys.TYPE_BYTES * unknown.size());
    UnknownAnys anys = unknown.isEmpty() ? null : new UnknownAnys(message, unknown);
    DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
    try {
      JsonFormat.parser()
          .usingTypeRegistry(anys == null ? anyTypes() : anys.types())
          .merge(text, builder);
      if (!builder.isInitialized()) {
        throw new SchemaException(
            "it lacks the required " + Json.excerpt(builder.getInitializationErrorString()));
      }
      return (anys == null ? builder.build() : anys.unwrap(builder.build())).toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  /// The types that a `google.protobuf.Any` can be shown as: those of the file and its imports.
  private JsonFormat.TypeRegistry anyTypes() {
    JsonFormat.TypeRegistry known = anyTypes;
    if (known == null) {
      known = JsonFormat.TypeRegistry.newBuilder().add(message).build();
      anyTypes = known;
    }
    return known;
  }
}
