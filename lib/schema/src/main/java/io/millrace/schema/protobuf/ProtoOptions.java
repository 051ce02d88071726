package io.millrace.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts the options of a Protobuf file between source text and descriptors. An option whose
/// definition the file does not import stays uninterpreted, and is printed as it was written.
final class ProtoOptions {
  private static final String OPTIONS = "options";
  private static final String UNINTERPRETED = "uninterpreted_option";

  private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();

  /// Knows the extensions of a file and of its imports.
  ProtoOptions(FileDescriptor file) {
    for (FileDescriptor each : ProtoFiles.withImports(file)) {
      each.getExtensions().forEach(this::register);
      ProtoFiles.messages(each).forEach(message -> message.getExtensions().forEach(this::register));
    }
  }

  private void register(FieldDescriptor extension) {
    if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      extensions.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
    } else {
      extensions.add(extension);
    }
  }

  /// Adds options to a part of a descriptor, with their values in Protobuf's text format.
  static void add(Message.Builder owner, List<OptionElement> options) {
    for (OptionElement option : options) {
      UninterpretedOption.Builder raw = UninterpretedOption.newBuilder();
      OptionElement part = option;
      while (true) {
        raw.addNameBuilder().setNamePart(part.getName()).setIsExtension(part.isParenthesized());
        if (!(part.getValue() instanceof OptionElement inner)) {
          break;
        }
        part = inner;
      }
      raw.setAggregateValue(text(part.getKind(), part.getValue()));
      Message.Builder all =
          owner.getFieldBuilder(owner.getDescriptorForType().findFieldByName(OPTIONS));
      all.addRepeatedField(all.getDescriptorForType().findFieldByName(UNINTERPRETED), raw.build());
    }
  }

  private static String text(OptionElement.Kind kind, Object value) {
    return switch (value) {
      case OptionElement.OptionPrimitive primitive ->
          text(primitive.getKind(), primitive.getValue());
      case List<?> list ->
          joined("[", list.stream().map(each -> text(OptionElement.Kind.STRING, each)), "]");
      case Map<?, ?> map ->
          joined(
              "{",
              map.entrySet().stream()
                  .map(
                      each ->
                          each.getKey() + ": " + text(OptionElement.Kind.STRING, each.getValue())),
              "}");
      default -> kind == OptionElement.Kind.STRING ? quoted(value.toString()) : value.toString();
    };
  }

  private static String joined(String open, Stream<String> items, String close) {
    return items.collect(Collectors.joining(", ", open, close));
  }

  static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (letter < ' ') {
        quoted.append(letter == '\n' ? "\\n" : "\\%03o".formatted((int) letter));
      } else {
        quoted.append(letter == '"' || letter == '\\' ? "\\" : "").append(letter);
      }
    }
    return quoted.append('"').toString();
  }

  /// Interprets the options of a file and all its parts.
  void interpret(FileDescriptorProto.Builder file) throws SchemaException {
    interpret(file, file.getPackage());
  }

  private void interpret(Message.Builder part, String outer) throws SchemaException {
    String scope =
        part instanceof DescriptorProto.Builder message
            ? ProtoNames.join(outer, message.getName())
            : outer;
    for (FieldDescriptor field : part.getAllFields().keySet()) {
      if (field.getName().equals(OPTIONS)) {
        part.setField(field, interpreted((Message) part.getField(field), scope));
      } else if (field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        for (int i = 0; i < part.getRepeatedFieldCount(field); i++) {
          interpret(part.getRepeatedFieldBuilder(field, i), scope);
        }
      }
    }
  }

  private Message interpreted(Message options, String scope) throws SchemaException {
    FieldDescriptor raw = options.getDescriptorForType().findFieldByName(UNINTERPRETED);
    DynamicMessage.Builder known = dynamic(options).toBuilder().clearField(raw);
    for (Object each : (List<?>) options.getField(raw)) {
      UninterpretedOption option = (UninterpretedOption) each;
      String assignment = assignment(option, known.getDescriptorForType(), scope);
      try {
        if (assignment == null) {
          known.addRepeatedField(raw, option);
        } else {
          DynamicMessage.Builder one = DynamicMessage.newBuilder(known.getDescriptorForType());
          TextFormat.merge(assignment, extensions, one);
          known.mergeFrom(one.buildPartial());
        }
      } catch (TextFormat.ParseException e) {
        throw new SchemaException(
            Json.excerpt("option " + name(option) + " has an invalid value: " + e.getMessage()), e);
      }
    }
    try {
      return options.getParserForType().parsePartialFrom(known.buildPartial().toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new SchemaException("its options are malformed", e);
    }
  }

  /// The option in the text format; null if its definition is unknown.
  private @Nullable String assignment(UninterpretedOption option, Descriptor type, String scope) {
    List<String> steps = new ArrayList<>();
    for (UninterpretedOption.NamePart part : option.getNameList()) {
      if (!part.getIsExtension()) {
        steps.addAll(List.of(part.getNamePart().split("\\.", -1)));
        continue;
      }
      String extension = extension(part.getNamePart(), scope);
      if (extension == null) {
        return null;
      }
      steps.add("[" + extension + "]");
    }
    if (steps.isEmpty()
        || (!steps.getFirst().startsWith("[") && type.findFieldByName(steps.getFirst()) == null)) {
      return null;
    }
    return String.join(" { ", steps)
        + ": "
        + option.getAggregateValue()
        + " }".repeat(steps.size() - 1);
  }

  private @Nullable String extension(String name, String scope) {
    for (String outer = name.startsWith(".") ? "" : scope; ; outer = ProtoNames.parent(outer)) {
      String full = ProtoNames.join(outer, name.startsWith(".") ? name.substring(1) : name);
      if (extensions.findImmutableExtensionByName(full) != null) {
        return full;
      } else if (outer.isEmpty()) {
        return null;
      }
    }
  }

  private DynamicMessage dynamic(Message options) throws SchemaException {
    try {
      return DynamicMessage.newBuilder(options.getDescriptorForType())
          .mergeFrom(options.toByteString(), extensions)
          .buildPartial();
    } catch (InvalidProtocolBufferException e) {
      throw new SchemaException("its options are malformed", e);
    }
  }

  /// Returns the options as `name = value`.
  List<String> print(Message options) throws SchemaException {
    if (options.getSerializedSize() == 0) {
      return List.of();
    }
    DynamicMessage all = dynamic(options);
    if (!all.getUnknownFields().asMap().isEmpty()) {
      throw new SchemaException(
          "it sets the options numbered %s, but imports no file that defines them"
              .formatted(Json.excerpt(all.getUnknownFields().asMap().keySet().toString())));
    }
    List<String> lines = new ArrayList<>();
    for (Map.Entry<FieldDescriptor, Object> entry : all.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
      for (Object value :
          field.isRepeated() ? (List<?>) entry.getValue() : List.of(entry.getValue())) {
        if (field.getName().equals(UNINTERPRETED)) {
          UninterpretedOption raw =
              UninterpretedOption.newBuilder().mergeFrom((Message) value).build();
          lines.add(name(raw) + " = " + raw.getAggregateValue());
        } else {
          lines.add(name + " = " + value(field, value));
        }
      }
    }
    return lines;
  }

  private static String name(UninterpretedOption option) {
    return option.getNameList().stream()
        .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
        .collect(Collectors.joining("."));
  }

  /// Prints a value of a field as source text.
  static String value(FieldDescriptor field, Object value) {
    return switch (value) {
      case List<?> list -> joined("[", list.stream().map(each -> value(field, each)), "]");
      case Message message ->
          joined("{", message.getAllFields().entrySet().stream().map(ProtoOptions::entry), "}");
      case String text -> quoted(text);
      case ByteString bytes -> "\"" + TextFormat.escapeBytes(bytes) + "\"";
      case EnumValueDescriptor constant -> constant.getName();
      default -> number(field, value);
    };
  }

  private static String entry(Map.Entry<FieldDescriptor, Object> entry) {
    FieldDescriptor field = entry.getKey();
    return (field.isExtension() ? "[" + field.getFullName() + "]" : field.getName())
        + ": "
        + value(field, entry.getValue());
  }

  private static String number(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
      default -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
    };
  }
}
