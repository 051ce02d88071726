package io.millrace.schema.protobuf;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/// Converts Protobuf source to a descriptor, with Wire's parser. Type names stay as they were
/// written, and options stay uninterpreted.
final class ProtoText {
  static final String NO_EDITIONS = "Protobuf editions are not supported: use proto2 or proto3";

  private static final Pattern EDITION = Pattern.compile("(?m)^\\s*+edition\\s*+=");
  private static final List<String> SCALARS =
      List.of(
          "double",
          "float",
          "int32",
          "int64",
          "uint32",
          "uint64",
          "sint32",
          "sint64",
          "fixed32",
          "fixed64",
          "sfixed32",
          "sfixed64",
          "bool",
          "string",
          "bytes");

  /// The words that begin a declaration inside a message.
  private static final List<String> DECLARATIONS =
      List.of(
          "message",
          "enum",
          "oneof",
          "option",
          "reserved",
          "extensions",
          "extend",
          "group",
          "map",
          "optional",
          "required",
          "repeated",
          "package",
          "import",
          "syntax",
          "edition",
          "service",
          "rpc",
          "stream");

  static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

  private final boolean isProto3;

  private ProtoText(boolean isProto3) {
    this.isProto3 = isProto3;
  }

  /// Whether a type name that begins with this word would be misread.
  static boolean isKeyword(String word) {
    return SCALARS.contains(word) || DECLARATIONS.contains(word);
  }

  static FileDescriptorProto.Builder parse(String text) throws SchemaException {
    try {
      ProtoFileElement file = ProtoParser.Companion.parse(Location.Companion.get("schema"), text);
      return new ProtoText(file.getSyntax() == Syntax.PROTO_3).file(file);
    } catch (RuntimeException e) {
      throw new SchemaException(
          EDITION.matcher(text).find() ? NO_EDITIONS : Json.excerpt(String.valueOf(e.getMessage())),
          e);
    }
  }

  private FileDescriptorProto.Builder file(ProtoFileElement element) {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    if (isProto3) {
      file.setSyntax("proto3");
    }
    if (element.getPackageName() != null) {
      file.setPackage(element.getPackageName());
    }
    file.addAllDependency(element.getImports());
    for (String path : element.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(path);
    }
    for (String path : element.getWeakImports()) {
      file.addWeakDependency(file.getDependencyCount()).addDependency(path);
    }
    ProtoOptions.add(file, element.getOptions());
    for (TypeElement type : element.getTypes()) {
      if (type instanceof MessageElement message) {
        message(message, file.addMessageTypeBuilder());
      } else {
        enumType((EnumElement) type, file.addEnumTypeBuilder());
      }
    }
    for (ExtendElement extend : element.getExtendDeclarations()) {
      extend
          .getFields()
          .forEach(each -> field(each, file.addExtensionBuilder().setExtendee(extend.getName())));
    }
    element.getServices().forEach(service -> service(service, file.addServiceBuilder()));
    return file;
  }

  private void message(MessageElement element, DescriptorProto.Builder message) {
    ProtoOptions.add(message.setName(element.getName()), element.getOptions());
    // Declared messages come before those of maps and groups, as message indexes count them.
    for (TypeElement type : element.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        message(nested, message.addNestedTypeBuilder());
      } else {
        enumType((EnumElement) type, message.addEnumTypeBuilder());
      }
    }
    element.getFields().forEach(each -> member(each, message));
    element.getGroups().forEach(each -> group(each, message));
    for (OneOfElement oneof : element.getOneOfs()) {
      int index = message.getOneofDeclCount();
      ProtoOptions.add(message.addOneofDeclBuilder().setName(oneof.getName()), oneof.getOptions());
      oneof.getFields().forEach(each -> member(each, message).setOneofIndex(index));
      oneof.getGroups().forEach(each -> group(each, message).setOneofIndex(index));
    }
    // In a descriptor, each optional field of proto3 is alone in a oneof, after the declared ones.
    for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
      if (field.getProto3Optional()) {
        field.setOneofIndex(message.getOneofDeclCount());
        message.addOneofDeclBuilder().setName("_" + field.getName());
      }
    }
    for (ExtendElement extend : element.getExtendDeclarations()) {
      extend
          .getFields()
          .forEach(
              each -> field(each, message.addExtensionBuilder().setExtendee(extend.getName())));
    }
    ranges(element, message);
  }

  private static void ranges(MessageElement element, DescriptorProto.Builder message) {
    for (ReservedElement reserved : element.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          message.addReservedName(name);
        } else {
          message.addReservedRangeBuilder().setStart(first(value)).setEnd(last(value) + 1);
        }
      }
    }
    for (ExtensionsElement extensions : element.getExtensions()) {
      for (Object value : extensions.getValues()) {
        ProtoOptions.add(
            message.addExtensionRangeBuilder().setStart(first(value)).setEnd(last(value) + 1),
            extensions.getOptions());
      }
    }
  }

  private static int first(Object numbers) {
    return numbers instanceof IntRange range ? range.getFirst() : (Integer) numbers;
  }

  private static int last(Object numbers) {
    return numbers instanceof IntRange range ? range.getLast() : (Integer) numbers;
  }

  @CanIgnoreReturnValue
  private FieldDescriptorProto.Builder member(
      FieldElement element, DescriptorProto.Builder message) {
    FieldDescriptorProto.Builder field = message.addFieldBuilder();
    field(element, field);
    String type = element.getType();
    if (type.startsWith("map<")) {
      String[] types = type.substring("map<".length(), type.length() - 1).split(",", 2);
      if (!SCALARS.contains(types[0].strip()) || types[0].strip().matches("double|float|bytes")) {
        throw new IllegalArgumentException(
            "the keys of the map '%s' must be integers, bool or string"
                .formatted(element.getName()));
      }
      DescriptorProto.Builder entry =
          message.addNestedTypeBuilder().setName(ProtoNames.entryName(element.getName()));
      entry.getOptionsBuilder().setMapEntry(true);
      type(types[0].strip(), label(null, entry.addFieldBuilder().setName("key").setNumber(1)));
      type(types[1].strip(), label(null, entry.addFieldBuilder().setName("value").setNumber(2)));
      field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED).setTypeName(entry.getName());
    }
    return field;
  }

  @CanIgnoreReturnValue
  private FieldDescriptorProto.Builder group(
      GroupElement element, DescriptorProto.Builder message) {
    DescriptorProto.Builder type = message.addNestedTypeBuilder().setName(element.getName());
    element.getFields().forEach(each -> member(each, type));
    return label(element.getLabel(), message.addFieldBuilder())
        .setName(element.getName().toLowerCase(Locale.ROOT))
        .setNumber(element.getTag())
        .setType(FieldDescriptorProto.Type.TYPE_GROUP)
        .setTypeName(element.getName());
  }

  private void field(FieldElement element, FieldDescriptorProto.Builder field) {
    label(element.getLabel(), field).setName(element.getName()).setNumber(element.getTag());
    type(element.getType(), field);
    if (isProto3 && element.getLabel() == Field.Label.OPTIONAL) {
      field.setProto3Optional(true);
    }
    if (element.getJsonName() != null) {
      field.setJsonName(element.getJsonName());
    }
    String value = element.getDefaultValue();
    if (value != null) {
      // Wire returns a character for each escaped byte.
      field.setDefaultValue(
          element.getType().equals("bytes")
              ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1))
              : value);
    }
    ProtoOptions.add(field, element.getOptions());
  }

  private static FieldDescriptorProto.Builder label(
      Field.@Nullable Label label, FieldDescriptorProto.Builder field) {
    return field.setLabel(
        label == Field.Label.REPEATED
            ? FieldDescriptorProto.Label.LABEL_REPEATED
            : label == Field.Label.REQUIRED
                ? FieldDescriptorProto.Label.LABEL_REQUIRED
                : FieldDescriptorProto.Label.LABEL_OPTIONAL);
  }

  private static void type(String name, FieldDescriptorProto.Builder field) {
    if (SCALARS.contains(name)) {
      field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + name.toUpperCase(Locale.ROOT)));
    } else {
      field.setTypeName(name);
    }
  }

  private static void enumType(EnumElement element, EnumDescriptorProto.Builder type) {
    ProtoOptions.add(type.setName(element.getName()), element.getOptions());
    for (EnumConstantElement constant : element.getConstants()) {
      ProtoOptions.add(
          type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag()),
          constant.getOptions());
    }
    for (ReservedElement reserved : element.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          type.addReservedName(name);
        } else {
          // Unlike the ranges of messages, these include their end. Wire has only one `max`.
          int last = last(value) == MAX_FIELD_NUMBER ? Integer.MAX_VALUE : last(value);
          type.addReservedRangeBuilder().setStart(first(value)).setEnd(last);
        }
      }
    }
  }

  private static void service(ServiceElement element, ServiceDescriptorProto.Builder service) {
    ProtoOptions.add(service.setName(element.getName()), element.getOptions());
    for (RpcElement rpc : element.getRpcs()) {
      ProtoOptions.add(
          service
              .addMethodBuilder()
              .setName(rpc.getName())
              .setInputType(rpc.getRequestType())
              .setOutputType(rpc.getResponseType())
              .setClientStreaming(rpc.getRequestStreaming())
              .setServerStreaming(rpc.getResponseStreaming()),
          rpc.getOptions());
    }
  }
}
