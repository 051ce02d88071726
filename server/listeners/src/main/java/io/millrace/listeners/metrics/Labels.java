package io.millrace.listeners.metrics;

import java.util.ArrayList;
import java.util.List;

/// The labels of a sample. Their text is built once, since a partition has a dozen samples.
///
/// @param namesAndValues alternating names and values
/// @param text what follows the metric name in the Prometheus format
public record Labels(List<String> namesAndValues, String text) {
  public static final Labels NONE = new Labels(List.of(), "");

  /// Builds labels from alternating names, which are fixed, and values, which may be any text.
  public static Labels of(String... namesAndValues) {
    return NONE.and(namesAndValues);
  }

  /// These labels and more.
  public Labels and(String... more) {
    StringBuilder joined = new StringBuilder();
    joined.append(text.isEmpty() ? "{" : text.substring(0, text.length() - 1) + ",");
    for (int i = 0; i < more.length; i += 2) {
      joined.append(i == 0 ? "" : ",").append(more[i]).append("=\"");
      escape(more[i + 1], joined);
      joined.append('"');
    }
    List<String> all = new ArrayList<>(namesAndValues);
    all.addAll(List.of(more));
    return new Labels(all, joined.append('}').toString());
  }

  private static void escape(String value, StringBuilder to) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '\\' -> to.append("\\\\");
        case '"' -> to.append("\\\"");
        case '\n' -> to.append("\\n");
        default -> to.append(c);
      }
    }
  }
}
