package io.millrace.schema.protobuf;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.JsonOutput;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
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
  public void validate(byte[] payload, int length) throws SchemaException {
    validator.validate(payload, length);
  }

  @Override
  public String toJson(byte[] payload) throws IOException {
    try {
      JsonFormat.Printer printer =
          JsonFormat.printer()
              .usingTypeRegistry(anyTypes())
              .preservingProtoFieldNames()
              .alwaysPrintFieldsWithNoPresence()
              .omittingInsignificantWhitespace();
      return Json.compact(
          JsonOutput.collect(
              out -> printer.appendTo(DynamicMessage.parseFrom(message, payload), out)));
    } catch (InvalidProtocolBufferException | IllegalArgumentException | StackOverflowError e) {
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  @Override
  public byte[] fromJson(String json) throws IOException {
    DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
    try {
      // The library's parser would accept much that is not JSON.
      JsonFormat.parser().usingTypeRegistry(anyTypes()).merge(Json.compact(json), builder);
    } catch (InvalidProtocolBufferException e) {
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
    if (!builder.isInitialized()) {
      throw new SchemaException(
          "it lacks the required " + Json.excerpt(builder.getInitializationErrorString()));
    }
    return builder.build().toByteArray();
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
