package io.millrace.security.sasl;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/// A JAAS file, as `java.security.auth.login.config` names it: sections such as `KafkaServer` and
/// `KafkaClient`, each with login modules.
public final class JaasFile {
  /// The system property that names the file.
  public static final String PROPERTY = "java.security.auth.login.config";

  private final SortedMap<String, List<JaasLine>> sections;

  private JaasFile(SortedMap<String, List<JaasLine>> sections) {
    this.sections = sections;
  }

  /// Parses the text of a file.
  ///
  /// @param properties finds the system properties that values refer to as `${name}`
  /// @throws IllegalArgumentException with the position of the error, never quoting the text
  public static JaasFile parse(String text, Function<String, Optional<String>> properties) {
    return new JaasFile(new JaasParser(text, value -> expand(value, properties)).file());
  }

  /// Like the JDK, leaves `${{...}}` and an unclosed `${` as they are.
  private static String expand(String value, Function<String, Optional<String>> properties) {
    StringBuilder expanded = new StringBuilder();
    int next = 0;
    for (int start = value.indexOf("${"); start >= 0; start = value.indexOf("${", next)) {
      boolean isLiteral = value.startsWith("${{", start);
      int end = value.indexOf(isLiteral ? "}}" : "}", start);
      if (end < 0) {
        break;
      }
      if (isLiteral) {
        expanded.append(value, next, end + 1);
      } else {
        String name = value.substring(start + 2, end);
        expanded
            .append(value, next, start)
            .append(
                properties
                    .apply(name.equals("/") ? "file.separator" : name)
                    .orElseThrow(
                        () ->
                            new IllegalArgumentException(
                                "a value refers to a system property that is not set, as ${...},")));
      }
      next = end + 1;
    }
    return expanded.append(value, next, value.length()).toString();
  }

  /// Returns the login modules of a section; none if the section is missing. Case matters.
  public List<JaasLine> section(String name) {
    return sections.getOrDefault(name, List.of());
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "JAAS sections " + sections.keySet();
  }
}
