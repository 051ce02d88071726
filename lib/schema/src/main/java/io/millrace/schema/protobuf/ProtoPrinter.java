package io.millrace.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Prints a Protobuf file as source text, without comments. Messages keep their order, because
/// records refer to them by index.
final class ProtoPrinter {
  private final StringBuilder text = new StringBuilder();
  private final FileDescriptor file;
  private final boolean isNormalized;
  private final boolean keepsIndexes;
  private final boolean isProto3;
  private final ProtoNames names;
  private final ProtoOptions options;
  private int depth;

  private ProtoPrinter(FileDescriptor file, boolean isNormalized, boolean keepsIndexes) {
    this.keepsIndexes = keepsIndexes;
    this.file = file;
    this.isNormalized = isNormalized;
    this.isProto3 = file.toProto().getSyntax().equals("proto3");
    this.names = new ProtoNames(file);
    this.options = new ProtoOptions(file);
  }

  /// @param isNormalized whether to sort what has no meaningful order, and to print full type names
  static String print(FileDescriptor file, boolean isNormalized) throws SchemaException {
    return new ProtoPrinter(file, isNormalized, true).print();
  }

  /// Prints a normalized text with every map as `map`, even if that changes message indexes.
  static String printUnordered(FileDescriptor file) throws SchemaException {
    return new ProtoPrinter(file, true, false).print();
  }

  private String print() throws SchemaException {
    file();
    return text.toString();
  }

  private void file() throws SchemaException {
    line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
    if (!file.getPackage().isEmpty()) {
      line("package " + file.getPackage() + ";");
    }
    imports();
    gap();
    optionLines(file.toProto().getOptions());
    for (Descriptor message : file.getMessageTypes()) {
      gap();
      message(message);
    }
    enums(file.getEnumTypes());
    extensions(file.getExtensions(), file.getPackage());
    for (ServiceDescriptor service :
        ordered(file.getServices(), Comparator.comparing(ServiceDescriptor::getName))) {
      service(service);
    }
    trimGap();
  }

  private void imports() {
    FileDescriptorProto proto = file.toProto();
    gap();
    for (String kind : List.of("", "public ", "weak ")) {
      List<String> paths = new ArrayList<>();
      for (int i = 0; i < proto.getDependencyCount(); i++) {
        String own =
            proto.getPublicDependencyList().contains(i)
                ? "public "
                : proto.getWeakDependencyList().contains(i) ? "weak " : "";
        if (own.equals(kind)) {
          paths.add(proto.getDependency(i));
        }
      }
      ordered(paths, Comparator.naturalOrder())
          .forEach(path -> line("import " + kind + ProtoOptions.quoted(path) + ";"));
    }
  }

  private void message(Descriptor message) throws SchemaException {
    open("message " + message.getName());
    body(message);
    close();
  }

  private void body(Descriptor message) throws SchemaException {
    DescriptorProto proto = message.toProto();
    optionLines(proto.getOptions());
    reserved(
        proto.getReservedRangeList().stream()
            .map(each -> new Range(each.getStart(), each.getEnd() - 1))
            .toList(),
        proto.getReservedNameList(),
        ProtoText.MAX_FIELD_NUMBER);
    gap();
    Set<Descriptor> inline = inlineTypes(message);
    fields(
        message.getFields().stream().filter(each -> each.getRealContainingOneof() == null).toList(),
        inline);
    for (OneofDescriptor oneof :
        ordered(message.getRealOneofs(), Comparator.comparing(OneofDescriptor::getName))) {
      gap();
      open("oneof " + oneof.getName());
      optionLines(oneof.toProto().getOptions());
      fields(oneof.getFields(), inline);
      close();
    }
    gap();
    for (DescriptorProto.ExtensionRange range : proto.getExtensionRangeList()) {
      line(
          "extensions "
              + new Range(range.getStart(), range.getEnd() - 1).text(ProtoText.MAX_FIELD_NUMBER)
              + bracketed(options.print(range.getOptions()))
              + ";");
    }
    for (Descriptor nested : message.getNestedTypes()) {
      if (!inline.contains(nested)) {
        gap();
        message(nested);
      }
    }
    enums(message.getEnumTypes());
    extensions(message.getExtensions(), message.getFullName());
  }

  /// The nested types that `map` and `group` declare. The entry type of a map stays a message of
  /// its own if other messages follow it, whose indexes would change otherwise.
  private Set<Descriptor> inlineTypes(Descriptor message) {
    Set<Descriptor> inline = new HashSet<>();
    Set<Descriptor> entries = new HashSet<>();
    for (FieldDescriptor field : message.getFields()) {
      if (field.getType() == FieldDescriptor.Type.GROUP) {
        inline.add(field.getMessageType());
      } else if (field.isMapField()
          && field.getMessageType().getName().equals(ProtoNames.entryName(field.getName()))
          && ProtobufCompatibility.isMap(field)) {
        entries.add(field.getMessageType());
      }
    }
    if (!keepsIndexes) {
      inline.addAll(entries);
    }
    for (Descriptor nested : message.getNestedTypes().reversed()) {
      if (!inline.contains(nested) && !entries.contains(nested)) {
        break;
      }
      inline.add(nested);
    }
    return inline;
  }

  private void fields(List<FieldDescriptor> fields, Set<Descriptor> inline) throws SchemaException {
    for (FieldDescriptor field :
        ordered(fields, Comparator.comparingInt(FieldDescriptor::getNumber))) {
      String scope = ProtoNames.parent(field.getFullName());
      boolean isInline =
          ProtoNames.namedType(field) instanceof Descriptor type && inline.contains(type);
      String rest = " = " + field.getNumber() + bracketed(optionsOf(field));
      if (!isInline) {
        line(label(field) + type(field, scope) + " " + field.getName() + rest + ";");
      } else if (field.isMapField()) {
        Descriptor entry = field.getMessageType();
        line(
            "map<%s, %s> %s%s;"
                .formatted(
                    type(entry.findFieldByNumber(1), scope),
                    type(entry.findFieldByNumber(2), scope),
                    field.getName(),
                    rest));
      } else {
        open(label(field) + "group " + field.getMessageType().getName() + rest);
        body(field.getMessageType());
        close();
      }
    }
  }

  private String label(FieldDescriptor field) {
    if (field.isRepeated()) {
      return "repeated ";
    } else if (field.isRequired()) {
      return "required ";
    }
    boolean isWritten =
        isProto3 ? field.toProto().getProto3Optional() : field.getRealContainingOneof() == null;
    return isWritten ? "optional " : "";
  }

  private String type(FieldDescriptor field, String scope) {
    GenericDescriptor type = ProtoNames.namedType(field);
    return type == null ? ProtoNames.keyword(field) : name(type, scope);
  }

  private String name(GenericDescriptor type, String scope) {
    return isNormalized ? "." + type.getFullName() : names.relative(type, scope);
  }

  private List<String> optionsOf(FieldDescriptor field) throws SchemaException {
    List<String> all = new ArrayList<>();
    if (field.hasDefaultValue()) {
      all.add("default = " + ProtoOptions.value(field, field.getDefaultValue()));
    }
    if (!field.getJsonName().equals(ProtoNames.camelCase(field.getName()))) {
      all.add("json_name = " + ProtoOptions.quoted(field.getJsonName()));
    }
    all.addAll(options.print(field.toProto().getOptions()));
    return all;
  }

  private void enums(List<EnumDescriptor> types) throws SchemaException {
    for (EnumDescriptor type : ordered(types, Comparator.comparing(EnumDescriptor::getName))) {
      gap();
      open("enum " + type.getName());
      optionLines(type.toProto().getOptions());
      reserved(
          type.toProto().getReservedRangeList().stream()
              .map(each -> new Range(each.getStart(), each.getEnd()))
              .toList(),
          type.toProto().getReservedNameList(),
          Integer.MAX_VALUE);
      gap();
      // The first value is the default, so it stays first.
      Comparator<EnumValueDescriptor> order =
          Comparator.<EnumValueDescriptor, Boolean>comparing(value -> value.getIndex() > 0)
              .thenComparingInt(EnumValueDescriptor::getNumber);
      for (EnumValueDescriptor value : ordered(type.getValues(), order)) {
        line(
            value.getName()
                + " = "
                + value.getNumber()
                + bracketed(options.print(value.toProto().getOptions()))
                + ";");
      }
      close();
    }
  }

  private void extensions(List<FieldDescriptor> all, String scope) throws SchemaException {
    Map<String, List<FieldDescriptor>> byType =
        isNormalized ? new TreeMap<>() : new LinkedHashMap<>();
    for (FieldDescriptor field : all) {
      byType
          .computeIfAbsent(name(field.getContainingType(), scope), type -> new ArrayList<>())
          .add(field);
    }
    for (Map.Entry<String, List<FieldDescriptor>> each : byType.entrySet()) {
      gap();
      open("extend " + each.getKey());
      fields(each.getValue(), Set.of());
      close();
    }
  }

  private void service(ServiceDescriptor service) throws SchemaException {
    gap();
    open("service " + service.getName());
    optionLines(service.toProto().getOptions());
    for (MethodDescriptor method : service.getMethods()) {
      String head =
          "rpc %s (%s%s) returns (%s%s)"
              .formatted(
                  method.getName(),
                  method.isClientStreaming() ? "stream " : "",
                  name(method.getInputType(), service.getFullName()),
                  method.isServerStreaming() ? "stream " : "",
                  name(method.getOutputType(), service.getFullName()));
      if (method.toProto().getOptions().getSerializedSize() == 0) {
        line(head + ";");
      } else {
        open(head);
        optionLines(method.toProto().getOptions());
        close();
      }
    }
    close();
  }

  private record Range(int first, int last) {
    String text(int max) {
      return first == last ? String.valueOf(first) : first + " to " + (last >= max ? "max" : last);
    }
  }

  private void reserved(List<Range> ranges, List<String> fieldNames, int max) {
    ordered(ranges, Comparator.comparingInt(Range::first))
        .forEach(range -> line("reserved " + range.text(max) + ";"));
    ordered(fieldNames, Comparator.naturalOrder())
        .forEach(name -> line("reserved " + ProtoOptions.quoted(name) + ";"));
  }

  private void optionLines(Message all) throws SchemaException {
    options.print(all).forEach(option -> line("option " + option + ";"));
  }

  private static String bracketed(List<String> all) {
    return all.isEmpty() ? "" : " [" + String.join(", ", all) + "]";
  }

  private <T> List<T> ordered(List<T> items, Comparator<T> order) {
    return isNormalized ? items.stream().sorted(order).toList() : items;
  }

  private void open(String head) {
    line(head + " {");
    depth++;
  }

  private void close() {
    trimGap();
    depth--;
    line("}");
  }

  private void line(String line) {
    text.repeat("  ", depth).append(line).append('\n');
  }

  /// Adds an empty line, except at the start of a block or after another one.
  private void gap() {
    char last = text.charAt(text.length() - 2);
    if (last != '\n' && last != '{') {
      text.append('\n');
    }
  }

  private void trimGap() {
    if (text.charAt(text.length() - 2) == '\n') {
      text.setLength(text.length() - 1);
    }
  }
}
