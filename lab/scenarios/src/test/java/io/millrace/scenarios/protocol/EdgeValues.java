package io.millrace.scenarios.protocol;

import io.millrace.metadata.config.ConfigDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Boundary values for settings; most are invalid for most settings.
final class EdgeValues {
  private static final List<String> ANY =
      List.of("", " ", "0", "1", "-1", "x", "a,a", ",", "\n", "1e400");
  private static final List<String> NUMBERS =
      List.of(
          "-2",
          "2",
          "32767",
          "32768",
          "2147483647",
          "-2147483648",
          "2147483648",
          "9223372036854775807",
          "-9223372036854775808",
          "9223372036854775808",
          " 5 ",
          "0x10");

  private EdgeValues() {}

  static List<String> of(ConfigDefinition key) {
    List<String> values = new ArrayList<>(ANY);
    switch (key.type()) {
      case INT, SHORT, LONG -> values.addAll(NUMBERS);
      case DOUBLE -> values.addAll(List.of("0.5", "NaN", "Infinity", "-0.0"));
      case BOOLEAN -> values.addAll(List.of("true", "FALSE", "yes"));
      case STRING, LIST, CLASS, PASSWORD -> values.addAll(words(key));
    }
    key.defaultText().ifPresent(values::add);
    return values;
  }

  /// Keywords that some setting accepts.
  private static List<String> words(ConfigDefinition key) {
    List<String> words =
        new ArrayList<>(List.of("*", "0:1", "0:1,0:1", "none", "gzip", "zstd", "LogAppendTime"));
    key.defaultText()
        .ifPresent(
            text -> {
              words.add(text + "," + text);
              words.add(text.toUpperCase(Locale.ROOT));
            });
    return words;
  }
}
