package io.millrace.console;

import io.millrace.http.Target;
import io.millrace.ops.record.ByteFormat;
import java.util.Map;
import java.util.TreeMap;

/// The query parameters of a request.
record Parameters(Map<String, String> given) {
  static Parameters of(Target target) {
    Map<String, String> given = new TreeMap<>();
    target.query().keySet().forEach(name -> given.put(name, target.text(name, "")));
    return new Parameters(given);
  }

  /// Throws `IllegalArgumentException` if it is missing.
  String text(String name) {
    String value = given.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return value;
  }

  String text(String name, String otherwise) {
    String value = given.getOrDefault(name, "");
    return value.isEmpty() ? otherwise : value;
  }

  /// Throws `IllegalArgumentException` if it names no format.
  ByteFormat format(String name) {
    return ByteFormat.named(text(name, ByteFormat.auto.name()));
  }

  /// Throws `IllegalArgumentException` if it is no whole number.
  int number(String name, int otherwise) {
    String value = text(name, String.valueOf(otherwise));
    try {
      return Integer.parseInt(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + ": '" + value + "' is not a number", e);
    }
  }
}
