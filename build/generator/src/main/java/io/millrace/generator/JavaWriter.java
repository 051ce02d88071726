package io.millrace.generator;

/// Collects lines of Java source, and indents them by the open blocks.
final class JavaWriter {
  private static final int LINE_WIDTH = 100;

  private final StringBuilder out = new StringBuilder();
  private int depth;

  /// Adds a line. An empty text adds an empty one.
  JavaWriter line(String text) {
    if (!text.isEmpty()) {
      out.append("  ".repeat(depth)).append(text);
    }
    out.append('\n');
    return this;
  }

  JavaWriter blank() {
    return line("");
  }

  /// Adds a line that opens a block, with ` {` at its end.
  JavaWriter open(String text) {
    line(text.isEmpty() ? "{" : text + " {");
    depth++;
    return this;
  }

  JavaWriter close() {
    return close("");
  }

  /// Ends a block. `rest` follows the brace.
  JavaWriter close(String rest) {
    depth--;
    return line("}" + rest);
  }

  /// Ends a block and opens the next one on the same line, as in `} else {`.
  JavaWriter closeAndOpen(String text) {
    depth--;
    line("} " + text + " {");
    depth++;
    return this;
  }

  JavaWriter indent() {
    depth++;
    return this;
  }

  JavaWriter outdent() {
    depth--;
    return this;
  }

  /// Adds a documentation comment of one paragraph, wrapped. `hanging` begins all lines but the
  /// first.
  JavaWriter doc(String text, String hanging) {
    int width = LINE_WIDTH - 2 * depth - "/// ".length();
    StringBuilder line = new StringBuilder();
    for (String word : text.strip().split("\\s+", -1)) {
      if (!line.isEmpty() && line.length() + 1 + word.length() > width) {
        line("/// " + line);
        line.setLength(0);
        line.append(hanging).append(word);
      } else {
        line.append(line.isEmpty() ? "" : " ").append(word);
      }
    }
    return line(("/// " + line).stripTrailing());
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
