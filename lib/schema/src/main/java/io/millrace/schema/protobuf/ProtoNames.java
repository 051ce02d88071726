package io.millrace.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The names of Protobuf types, as a descriptor and as source text have them.
final class ProtoNames {
  /// The full names of all packages and types that the file can see.
  private final Set<String> symbols = new HashSet<>();

  private final String ownPackage;

  ProtoNames(FileDescriptor file) {
    ownPackage = file.getPackage();
    for (FileDescriptor each : ProtoFiles.withImports(file)) {
      for (String name = each.getPackage(); !name.isEmpty(); name = parent(name)) {
        symbols.add(name);
      }
      each.getEnumTypes().forEach(type -> symbols.add(type.getFullName()));
      each.getServices().forEach(service -> symbols.add(service.getFullName()));
      for (Descriptor message : ProtoFiles.messages(each)) {
        symbols.add(message.getFullName());
        message.getEnumTypes().forEach(type -> symbols.add(type.getFullName()));
      }
    }
  }

  /// The scope around a name; empty at the top.
  static String parent(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  static String join(String scope, String name) {
    return scope.isEmpty() ? name : scope + "." + name;
  }

  /// The shortest name by which `scope` reaches a type. Types of other packages keep their package.
  String relative(GenericDescriptor type, String scope) {
    String full = type.getFullName();
    boolean isOwn = type.getFile().getPackage().equals(ownPackage);
    for (int dot = isOwn ? full.lastIndexOf('.') : -1; ; dot = full.lastIndexOf('.', dot - 1)) {
      String candidate = full.substring(dot + 1);
      if (!ProtoText.isKeyword(candidate.split("\\.", 2)[0])
          && resolve(candidate, scope).equals(full)) {
        return candidate;
      } else if (dot < 0) {
        return "." + full;
      }
    }
  }

  /// The innermost scope that has the first part of a name decides.
  private String resolve(String name, String scope) {
    String first = name.split("\\.", 2)[0];
    String outer = scope;
    while (!outer.isEmpty() && !symbols.contains(join(outer, first))) {
      outer = parent(outer);
    }
    return join(outer, name);
  }

  /// `int32`, `message` and so on.
  static String keyword(FieldDescriptor field) {
    return field.getType().name().toLowerCase(Locale.ROOT);
  }

  /// The message or enum of a field; null for a scalar.
  static @Nullable GenericDescriptor namedType(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> field.getMessageType();
      case ENUM -> field.getEnumType();
      default -> null;
    };
  }

  /// Converts `first_name` to `firstName`, as compilers do for JSON and for map entries.
  static String camelCase(String name) {
    StringBuilder camel = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char letter = name.charAt(i);
      if (letter != '_') {
        camel.append(i > 0 && name.charAt(i - 1) == '_' ? Character.toUpperCase(letter) : letter);
      }
    }
    return camel.toString();
  }

  /// The name of the message that holds the entries of a map field.
  static String entryName(String field) {
    return camelCase("_" + field) + "Entry";
  }

  /// Replaces the type names in a file by full ones, as compilers write them. Other libraries rely
  /// on that.
  static void qualify(FileDescriptorProto.Builder proto, FileDescriptor file) {
    file.getMessageTypes()
        .forEach(each -> qualify(proto.getMessageTypeBuilder(each.getIndex()), each));
    file.getExtensions().forEach(each -> qualify(proto.getExtensionBuilder(each.getIndex()), each));
    for (ServiceDescriptor service : file.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        proto
            .getServiceBuilder(service.getIndex())
            .getMethodBuilder(method.getIndex())
            .setInputType("." + method.getInputType().getFullName())
            .setOutputType("." + method.getOutputType().getFullName());
      }
    }
  }

  private static void qualify(DescriptorProto.Builder proto, Descriptor message) {
    message
        .getNestedTypes()
        .forEach(each -> qualify(proto.getNestedTypeBuilder(each.getIndex()), each));
    message.getFields().forEach(each -> qualify(proto.getFieldBuilder(each.getIndex()), each));
    message
        .getExtensions()
        .forEach(each -> qualify(proto.getExtensionBuilder(each.getIndex()), each));
  }

  private static void qualify(FieldDescriptorProto.Builder proto, FieldDescriptor field) {
    proto.setType(field.getType().toProto()).setJsonName(field.getJsonName());
    GenericDescriptor type = namedType(field);
    if (type != null) {
      proto.setTypeName("." + type.getFullName());
    }
    if (field.isExtension()) {
      proto.setExtendee("." + field.getContainingType().getFullName());
    }
  }
}
