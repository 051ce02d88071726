package io.millrace.schema.protobuf;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The files that a schema may import without a reference, because serializers never register them.
final class BuiltInFiles {
  private static final Pattern PATH =
      Pattern.compile("(google/protobuf|google/type|confluent|confluent/type)/[a-z_]+\\.proto");

  private static final Map<String, FileDescriptor> LINKED = new ConcurrentHashMap<>();

  static {
    // Options are instances of these classes, so their extensions have to extend the same types.
    LINKED.put(DescriptorProtos.getDescriptor().getName(), DescriptorProtos.getDescriptor());
  }

  private BuiltInFiles() {}

  static boolean has(String path) {
    return resource(path) != null;
  }

  /// Google's files are in the jars of its libraries.
  private static @Nullable URL resource(String path) {
    return PATH.matcher(path).matches()
        ? BuiltInFiles.class.getResource(path.startsWith("google/") ? "/" + path : path)
        : null;
  }

  /// Links the text of a file.
  interface Linker {
    FileDescriptor link(String path, String text) throws SchemaException;
  }

  /// Returns a file for which [#has] is true.
  static FileDescriptor get(String path, Linker linker) throws SchemaException {
    FileDescriptor known = LINKED.get(path);
    if (known != null) {
      return known;
    }
    String text;
    try (InputStream in = Objects.requireNonNull(resource(path)).openStream()) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    LINKED.putIfAbsent(path, linker.link(path, text));
    return Objects.requireNonNull(LINKED.get(path));
  }
}
