package io.millrace.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Compares two Protobuf files: messages by name, and fields by number.
final class ProtobufCompatibility {
  private final List<Incompatibility> problems = new ArrayList<>();
  private final Set<Pair> compared = new HashSet<>();
  private final ArrayDeque<Pair> open = new ArrayDeque<>();

  private record Pair(Descriptor reader, Descriptor writer) {}

  private ProtobufCompatibility() {}

  static List<Incompatibility> problems(FileDescriptor reader, FileDescriptor writer) {
    ProtobufCompatibility comparison = new ProtobufCompatibility();
    comparison.files(reader, writer);
    return comparison.problems;
  }

  /// Whether a field is a map whose entry type has a key and a value.
  static boolean isMap(FieldDescriptor field) {
    return field.isMapField()
        && field.getMessageType().findFieldByNumber(1) != null
        && field.getMessageType().findFieldByNumber(2) != null;
  }

  private void files(FileDescriptor reader, FileDescriptor writer) {
    if (!reader.getPackage().equals(writer.getPackage())) {
      add(
          "package",
          "PACKAGE_CHANGED",
          "the writer has '%s' and the reader '%s'"
              .formatted(writer.getPackage(), reader.getPackage()));
      return;
    }
    Map<String, Descriptor> known = new HashMap<>();
    ProtoFiles.messages(reader).forEach(message -> known.put(message.getFullName(), message));
    for (Descriptor written : ProtoFiles.messages(writer)) {
      Descriptor read = known.get(written.getFullName());
      if (written.getOptions().getMapEntry()) {
        continue; // compared with its field
      }
      if (read == null) {
        add(written.getFullName(), "MESSAGE_REMOVED", "the reader lacks this message");
      } else {
        open.add(new Pair(read, written));
      }
    }
    while (!open.isEmpty()) {
      Pair next = open.remove();
      if (compared.add(next)) {
        fields(next.reader, next.writer);
        oneofs(next.reader, next.writer);
      }
    }
  }

  private void fields(Descriptor reader, Descriptor writer) {
    for (FieldDescriptor written : writer.getFields()) {
      FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
      if (read != null) {
        types(place(read), read, written);
        labels(read, written);
      } else if (written.isRequired()) {
        add(place(written), "REQUIRED_FIELD_REMOVED", "the reader lacks this required field");
      }
    }
    for (FieldDescriptor read : reader.getFields()) {
      if (read.isRequired() && writer.findFieldByNumber(read.getNumber()) == null) {
        add(
            place(read),
            "REQUIRED_FIELD_ADDED",
            "the reader requires this field, and the writer lacks it");
      }
    }
  }

  private void types(String place, FieldDescriptor read, FieldDescriptor written) {
    String change =
        "the reader's %s cannot read the writer's %s".formatted(describe(read), describe(written));
    if (!kind(read).equals(kind(written))) {
      add(place, "FIELD_KIND_CHANGED", change);
    } else if (isMap(read)) {
      for (int number = 1; number <= 2; number++) {
        types(
            place,
            read.getMessageType().findFieldByNumber(number),
            written.getMessageType().findFieldByNumber(number));
      }
    } else if (read.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      if (encoding(read) != encoding(written)) {
        add(place, "FIELD_SCALAR_KIND_CHANGED", change);
      }
    } else if (localName(read.getMessageType()).equals(localName(written.getMessageType()))) {
      // The type may come from a reference, whose version may have changed.
      open.add(new Pair(read.getMessageType(), written.getMessageType()));
    } else {
      add(place, "FIELD_NAMED_TYPE_CHANGED", change);
    }
  }

  private static String kind(FieldDescriptor field) {
    return isMap(field)
        ? "map"
        : field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            ? ProtoNames.keyword(field)
            : "scalar";
  }

  /// Types with the same result can read each other.
  private static FieldDescriptor.Type encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
      case SINT32, SINT64 -> FieldDescriptor.Type.SINT64;
      case STRING, BYTES -> FieldDescriptor.Type.BYTES;
      case FIXED32, SFIXED32 -> FieldDescriptor.Type.FIXED32;
      case FIXED64, SFIXED64 -> FieldDescriptor.Type.FIXED64;
      default -> field.getType();
    };
  }

  /// Repeated numbers are packed, which a reader of a single number does not expect.
  private void labels(FieldDescriptor read, FieldDescriptor written) {
    String own = label(read);
    String other = label(written);
    if (read.getLiteType().isPackable()
        && !own.isEmpty()
        && !other.isEmpty()
        && !own.equals(other)) {
      add(
          place(read),
          "FIELD_NUMERIC_LABEL_CHANGED",
          "it is %s for the writer and %s for the reader".formatted(other, own));
    }
  }

  /// The label in the source text; empty if there is none.
  private static String label(FieldDescriptor field) {
    if (field.isRepeated() || field.isRequired()) {
      return field.isRepeated() ? "repeated" : "required";
    }
    return field.hasPresence() && field.getRealContainingOneof() == null ? "optional" : "";
  }

  /// Oneofs are matched by their fields, since their names are not in the data.
  private void oneofs(Descriptor reader, Descriptor writer) {
    for (OneofDescriptor oneof : reader.getRealOneofs()) {
      // The writer can set one field of each of these at the same time.
      Set<GenericDescriptor> origins = new LinkedHashSet<>();
      for (FieldDescriptor field : oneof.getFields()) {
        FieldDescriptor old = writer.findFieldByNumber(field.getNumber());
        if (old != null) {
          origins.add(old.getRealContainingOneof() == null ? old : old.getRealContainingOneof());
        }
      }
      if (origins.size() > 1) {
        add(
            oneof.getFullName(),
            origins.stream().anyMatch(OneofDescriptor.class::isInstance)
                ? "FIELD_MOVED_TO_EXISTING_ONEOF"
                : "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
            "the writer can set %s together, and the reader keeps only one of them"
                .formatted(
                    Json.excerpt(
                        origins.stream().map(GenericDescriptor::getName).toList().toString())));
      }
      for (OneofDescriptor before : writer.getRealOneofs()) {
        if (origins.contains(before) || before.getName().equals(oneof.getName())) {
          before.getFields().stream()
              .filter(old -> reader.findFieldByNumber(old.getNumber()) == null)
              .forEach(
                  old ->
                      add(
                          place(old),
                          "ONEOF_FIELD_REMOVED",
                          "the reader lacks this field of oneof " + oneof.getName()));
        }
      }
    }
  }

  /// The name of a message without its package, which may change when it moves to another file.
  private static String localName(Descriptor message) {
    String ownPackage = message.getFile().getPackage();
    return message.getFullName().substring(ownPackage.isEmpty() ? 0 : ownPackage.length() + 1);
  }

  private static String place(FieldDescriptor field) {
    return field.getFullName() + " = " + field.getNumber();
  }

  private static String describe(FieldDescriptor field) {
    GenericDescriptor type = ProtoNames.namedType(field);
    return isMap(field) ? "map" : type == null ? ProtoNames.keyword(field) : type.getFullName();
  }

  private void add(String place, String rule, String explanation) {
    if (problems.size() < Incompatibility.MAX_REPORTED) {
      problems.add(new Incompatibility(place, rule, explanation));
    }
  }
}
