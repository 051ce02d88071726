package io.millrace.cli.text;

import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.List;

/// Prints rows in columns.
public final class Table {
  private Table() {}

  /// All rows have as many cells as the first one.
  public static void print(PrintWriter out, List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], Printable.width(row.get(i)));
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - Printable.width(row.get(i)) + 2);
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
