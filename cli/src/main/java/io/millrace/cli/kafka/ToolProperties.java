package io.millrace.cli.kafka;

import io.millrace.cli.client.SecurityFile;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Properties from a file and the command line. A tool takes those that it implements, and the rest
/// are refused.
final class ToolProperties {
  private final Map<String, String> left;

  /// The values of `pairsFlag` override the file that `fileFlag` names.
  ToolProperties(Flags flags, String fileFlag, String pairsFlag) {
    left = new TreeMap<>(SecurityFile.settings(flags.get(fileFlag, "")));
    left.putAll(flags.pairs(pairsFlag));
  }

  String take(String name, String fallback) {
    return Objects.requireNonNullElse(left.remove(name), fallback);
  }

  boolean isSet(String name, boolean fallback) {
    return choice(name, String.valueOf(fallback), "true", "false").equals("true");
  }

  /// Takes a property that must have one of the `allowed` values, in any case.
  String choice(String name, String fallback, String... allowed) {
    String value = take(name, fallback).strip();
    return Stream.of(allowed)
        .filter(value::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> Flags.unsupported(name + "=" + value));
  }

  /// Takes a serializer or deserializer, which must leave text as it is.
  void takeTextCodec(String name) {
    String type = take(name, "").strip();
    if (!type.matches("(.*\\.serialization\\.(String|ByteArray)(S|Des)erializer)?")) {
      throw Flags.unsupported(name + "=" + type);
    }
  }

  Map<String, String> takeMatching(Pattern names) {
    Map<String, String> taken = new TreeMap<>(left);
    taken.keySet().removeIf(names.asMatchPredicate().negate());
    left.keySet().removeAll(taken.keySet());
    return taken;
  }

  void refuseRest() {
    if (!left.isEmpty()) {
      throw Flags.unsupported("the property " + String.join(", ", left.keySet()));
    }
  }
}
