package io.millrace.cli.text;

import io.millrace.config.PropertiesText;
import io.millrace.config.Surroundings;
import io.millrace.metadata.config.InvalidConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/// Reads the text files that users write, for the server and for commands alike, however an editor
/// saved them. [PropertiesText] has the rules.
public final class UserFiles implements Surroundings {
  @Override
  public Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name));
  }

  @Override
  public String text(Path file) throws IOException {
    return PropertiesText.decode(file.toString(), Files.readAllBytes(file));
  }

  /// Decodes the content of a file or of standard input.
  ///
  /// @throws IOException if the encoding is not known
  public static String decode(String name, byte[] bytes) throws IOException {
    String text;
    try {
      text = PropertiesText.decode(name, bytes);
    } catch (InvalidConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (text.indexOf('\0') >= 0) {
      throw new IOException(name + " is not text in UTF-8 or UTF-16: save it as UTF-8");
    }
    return text;
  }

  /// Reads a properties file.
  ///
  /// @throws IllegalArgumentException if it has a malformed escape
  public static Properties properties(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(decode(file.toString(), Files.readAllBytes(file))));
    return properties;
  }
}
