package io.millrace.manual;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A code block or code span of a page, with the output that the page shows for it.
///
/// @param section the heading above it
/// @param language that of the block, or [#SPAN]
/// @param steps the commands of a shell block, or else the whole text
record Example(String section, String language, List<Text> steps, @Nullable Text output) {
  static final String SPAN = "span";

  /// A piece of a page, and the line in which it begins.
  record Text(int line, String text) {}
}
