package io.millrace.console;

import java.util.Map;

/// The query parameters of a request.
record Parameters(Map<String, String> given) {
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
