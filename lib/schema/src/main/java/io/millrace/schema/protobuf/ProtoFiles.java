package io.millrace.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Links a Protobuf file with the files that it imports.
final class ProtoFiles {
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

  private final Map<String, String> texts = new HashMap<>();
  private final Map<String, FileDescriptor> linked = new HashMap<>();
  private final Set<String> started = new HashSet<>();

  ProtoFiles(List<SchemaSource.Dependency> dependencies) {
    dependencies.forEach(each -> texts.put(each.name(), each.text()));
  }

  /// @param text the source of the file, or its `FileDescriptorProto` in base64
  FileDescriptor link(String path, String text) throws SchemaException {
    FileDescriptorProto.Builder proto = read(text.strip()).setName(path).clearSourceCodeInfo();
    FileDescriptor[] imports = new FileDescriptor[proto.getDependencyCount()];
    for (int i = 0; i < imports.length; i++) {
      imports[i] = imported(proto.getDependency(i));
    }
    try {
      // Options may use the file's own extensions, so it is linked before they are interpreted.
      FileDescriptor draft = FileDescriptor.buildFrom(proto.build(), imports);
      ProtoNames.qualify(proto, draft);
      new ProtoOptions(draft).interpret(proto);
      return FileDescriptor.buildFrom(proto.build(), imports);
    } catch (DescriptorValidationException | RuntimeException e) {
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  static boolean isDescriptor(String text) {
    return BASE64.matcher(text).matches();
  }

  private static FileDescriptorProto.Builder read(String text) throws SchemaException {
    if (!isDescriptor(text)) {
      return ProtoText.parse(text);
    }
    try {
      FileDescriptorProto proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text));
      if (proto.hasEdition()) {
        throw new SchemaException(ProtoText.NO_EDITIONS);
      }
      return proto.toBuilder();
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new SchemaException("it is neither Protobuf source nor a FileDescriptorProto", e);
    }
  }

  private FileDescriptor imported(String path) throws SchemaException {
    String text = texts.get(path);
    if ((text == null || path.startsWith("google/protobuf/")) && BuiltInFiles.has(path)) {
      return BuiltInFiles.get(path, new ProtoFiles(List.of())::link);
    } else if (text == null) {
      throw new SchemaException(
          "it imports '%s', but has no reference with that name".formatted(Json.excerpt(path)));
    }
    FileDescriptor file = linked.get(path);
    if (file == null) {
      if (!started.add(path)) {
        throw new SchemaException("'" + Json.excerpt(path) + "' imports itself");
      }
      file = link(path, text);
      linked.put(path, file);
    }
    return file;
  }

  /// All messages of a file, each before those nested in it.
  static List<Descriptor> messages(FileDescriptor file) {
    List<Descriptor> all = new ArrayList<>();
    addAll(file.getMessageTypes(), all);
    return all;
  }

  private static void addAll(List<Descriptor> messages, List<Descriptor> to) {
    for (Descriptor message : messages) {
      to.add(message);
      addAll(message.getNestedTypes(), to);
    }
  }

  /// A file and all that it imports, directly or not.
  static Set<FileDescriptor> withImports(FileDescriptor file) {
    Set<FileDescriptor> all = new LinkedHashSet<>();
    ArrayDeque<FileDescriptor> open = new ArrayDeque<>(List.of(file));
    while (!open.isEmpty()) {
      FileDescriptor next = open.remove();
      if (all.add(next)) {
        open.addAll(next.getDependencies());
      }
    }
    return all;
  }
}
