package io.millrace.cli.client;

import io.millrace.security.ClientSecurity;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The file that says how commands protect their connections: the one that Kafka's tools take as
/// `--command-config`.
public final class SecurityFile {
  private SecurityFile() {}

  /// Reads a file; without one, nothing is protected.
  ///
  /// @throws IllegalArgumentException with a line for people
  public static ClientSecurity read(@Nullable String file) {
    return file == null || file.isEmpty() ? ClientSecurity.NONE : ClientSecurity.of(settings(file));
  }

  /// All that a file says; nothing without one.
  ///
  /// @throws IllegalArgumentException with a line for people
  static Map<String, String> settings(@Nullable String file) {
    if (file == null || file.isEmpty()) {
      return Map.of();
    }
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(Path.of(file), StandardCharsets.UTF_8)) {
      properties.load(reader);
    } catch (NoSuchFileException | InvalidPathException e) {
      throw new IllegalArgumentException("there is no file '" + file + "'", e);
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + file + "' cannot be read: " + e.getMessage(), e);
    }
    Map<String, String> settings = new TreeMap<>();
    properties
        .stringPropertyNames()
        .forEach(name -> settings.put(name, properties.getProperty(name)));
    return settings;
  }
}
