package io.millrace.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// An item of `-Dtest`, such as `JournalTest`, `Journal*` or `JournalTest#replays*+isErased`.
record TestPattern(String text, Pattern classes, Pattern methods) {
  /// Parses a list with commas.
  static List<TestPattern> parse(String list) {
    List<TestPattern> patterns = new ArrayList<>();
    for (String text : list.split(",", -1)) {
      String[] parts = text.strip().split("#", 2);
      String name = parts[0].replaceFirst("\\.java$", "").replace('/', '.');
      patterns.add(
          new TestPattern(
              text,
              Pattern.compile("(.*\\.)?" + glob(name) + "(\\$.*)?"),
              Pattern.compile(glob(parts.length == 1 ? "*" : parts[1]).replace("+", "\\E|\\Q"))));
    }
    return patterns;
  }

  /// A pattern for each method that this one names, or else for its class, as events name it.
  List<TestPattern> namedTests() {
    String[] parts = text.strip().split("#", 2);
    String simple = parts[0].replaceFirst("\\.java$", "").replaceFirst(".*[./]", "");
    return parse(
        parts.length == 1 ? simple : simple + "#" + parts[1].replace("+", "," + simple + "#"));
  }

  private static String glob(String text) {
    return Pattern.quote(text).replace("*", "\\E.*\\Q");
  }

  boolean matches(String className) {
    return classes.matcher(className).matches();
  }

  boolean matches(String className, String method) {
    return matches(className) && methods.matcher(method).matches();
  }
}
