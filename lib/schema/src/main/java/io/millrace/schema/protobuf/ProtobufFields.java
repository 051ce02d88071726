package io.millrace.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds the [FieldReader] of a Protobuf message. An absent field is null if it has presence, and
/// otherwise has its default.
final class ProtobufFields {
  private static final int UNSIGNED_LONG_DIGITS = 20;

  private static final List<String> DYNAMIC =
      List.of("google.protobuf.Struct", "google.protobuf.Value", "google.protobuf.ListValue");

  private final Function<Descriptor, RecordType> types;
  private final FieldReader.Count count = new FieldReader.Count();

  /// The messages that enclose the type that is being built.
  private final List<Descriptor> enclosing = new ArrayList<>();

  private interface Step {
    Object convert(Object value, RecordMemory memory) throws IOException;
  }

  private record Part(FieldType type, Step step) {
    Part(Kind kind, Function<Object, Object> convert) {
      this(FieldType.of(kind), (value, memory) -> convert.apply(value));
    }
  }

  private ProtobufFields(Function<Descriptor, RecordType> types) {
    this.types = types;
  }

  /// @param types gives the types that print messages as JSON
  static FieldReader of(Descriptor message, Function<Descriptor, RecordType> types)
      throws SchemaException {
    Part root = new ProtobufFields(types).message(message);
    JsonFormat.TypeRegistry none = JsonFormat.TypeRegistry.getEmptyTypeRegistry();
    return new FieldReader(
        root.type,
        (payload, memory) -> {
          try {
            // The survey accounts for the memory that parsing will take.
            var unused = MessageSurvey.of(message, payload, none, memory);
            return root.step.convert(DynamicMessage.parseFrom(message, payload), memory);
          } catch (InvalidProtocolBufferException | ArithmeticException e) {
            throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
          }
        });
  }

  private Part message(Descriptor message) throws SchemaException {
    if (message.getFullName().equals("google.protobuf.Timestamp")) {
      return new Part(Kind.INSTANT, value -> micros((Message) value));
    } else if (message.getFile().getName().equals("google/protobuf/wrappers.proto")) {
      FieldDescriptor only = message.getFields().get(0);
      Part inner = single(only);
      return new Part(
          inner.type,
          (value, memory) -> inner.step.convert(((Message) value).getField(only), memory));
    } else if (message.getFields().isEmpty()
        || DYNAMIC.contains(message.getFullName())
        || enclosing.contains(message)
        || enclosing.size() >= FieldType.MAX_DEPTH / 2) {
      RecordType type = types.apply(message);
      return new Part(
          FieldType.of(Kind.JSON),
          (value, memory) -> type.toJson(((Message) value).toByteArray(), memory));
    }
    return struct(message);
  }

  private static long micros(Message time) {
    List<FieldDescriptor> fields = time.getDescriptorForType().getFields();
    return Math.addExact(
        Math.multiplyExact((Long) time.getField(fields.get(0)), 1_000_000L),
        (Integer) time.getField(fields.get(1)) / 1_000);
  }

  private Part struct(Descriptor message) throws SchemaException {
    enclosing.add(message);
    List<FieldDescriptor> declared = message.getFields();
    List<Field> fields = new ArrayList<>();
    Step[] steps = new Step[declared.size()];
    for (FieldDescriptor field : declared) {
      Part part =
          field.isMapField() ? map(field) : field.isRepeated() ? list(field) : single(field);
      steps[fields.size()] = part.step;
      fields.add(
          new Field(
              field.getName(),
              List.of(),
              message.getFullName() + "#" + field.getNumber(),
              part.type));
    }
    enclosing.remove(message);
    return new Part(
        FieldType.struct(fields),
        (value, memory) -> {
          memory.take((long) FieldReader.VALUE_BYTES * steps.length);
          Message parsed = (Message) value;
          @Nullable Object[] values = new Object[steps.length];
          for (int i = 0; i < steps.length; i++) {
            FieldDescriptor field = declared.get(i);
            if (!field.hasPresence() || parsed.hasField(field)) {
              values[i] = steps[i].convert(parsed.getField(field), memory);
            }
          }
          return values;
        });
  }

  private Part list(FieldDescriptor field) throws SchemaException {
    Part element = single(field);
    return new Part(
        FieldType.list(element.type),
        (value, memory) -> {
          List<Object> values = new ArrayList<>();
          for (Object each : (List<?>) value) {
            values.add(element.step.convert(each, memory));
          }
          return values;
        });
  }

  private Part map(FieldDescriptor field) throws SchemaException {
    FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
    FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
    Part keys = single(keyField);
    Part items = single(valueField);
    return new Part(
        FieldType.map(keys.type, items.type),
        (value, memory) -> {
          Map<Object, Object> values = new LinkedHashMap<>();
          for (Object each : (List<?>) value) {
            values.put(
                keys.step.convert(((Message) each).getField(keyField), memory),
                items.step.convert(((Message) each).getField(valueField), memory));
          }
          return values;
        });
  }

  private Part single(FieldDescriptor field) throws SchemaException {
    count.add();
    return switch (field.getType()) {
      case BOOL -> new Part(Kind.BOOLEAN, value -> value);
      case INT32, SINT32, SFIXED32 -> new Part(Kind.INT, value -> value);
      case UINT32, FIXED32 -> new Part(Kind.LONG, value -> Integer.toUnsignedLong((Integer) value));
      case INT64, SINT64, SFIXED64 -> new Part(Kind.LONG, value -> value);
      case UINT64, FIXED64 ->
          new Part(
              FieldType.decimal(UNSIGNED_LONG_DIGITS, 0),
              (value, memory) -> new BigDecimal(Long.toUnsignedString((Long) value)));
      case FLOAT -> new Part(Kind.FLOAT, value -> value);
      case DOUBLE -> new Part(Kind.DOUBLE, value -> value);
      case STRING -> new Part(Kind.STRING, value -> value);
      case BYTES -> new Part(Kind.BINARY, value -> ((ByteString) value).toByteArray());
      case ENUM -> new Part(Kind.STRING, value -> symbol((EnumValueDescriptor) value));
      case MESSAGE, GROUP -> message(field.getMessageType());
    };
  }

  /// A number that the schema does not declare is shown as such.
  private static String symbol(EnumValueDescriptor value) {
    return value.getIndex() < 0 ? Integer.toString(value.getNumber()) : value.getName();
  }
}
