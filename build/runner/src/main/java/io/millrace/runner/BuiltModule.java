package io.millrace.runner;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A module that Maven has compiled.
///
/// @param name its folder, such as `server/storage`
/// @param properties those of the root POM, of its own, and of the command line; the last win
record BuiltModule(String name, Path directory, Path testRoot, Map<String, String> properties) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]+)}");

  Path target() {
    return directory.resolve("target");
  }

  List<Path> mainSources() {
    return sources(directory.resolve("src/main/java"));
  }

  List<Path> testSources() {
    return sources(testRoot);
  }

  private static List<Path> sources(Path root) {
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Its test classes, its classes and all its dependencies.
  String classPath() throws IOException {
    return String.join(
        File.pathSeparator,
        target().resolve("test-classes").toString(),
        target().resolve("classes").toString(),
        Files.readString(target().resolve("test.classpath")));
  }

  /// Replaces each `${name}` by that property.
  String resolve(String text) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(each -> Matcher.quoteReplacement(property(each.group(1))));
  }

  String property(String key) {
    return resolve(
        Objects.requireNonNull(properties.get(key), () -> name + " has no property " + key));
  }
}
