package io.millrace.schema.json;

import com.google.re2j.PatternSyntaxException;
import io.millrace.schema.model.Json;

/// Compiles the patterns of JSON Schemas for RE2.
final class Patterns {
  /// RE2/J writes out counted repetitions, and nested ones multiply.
  private static final long MAX_EXPANSION = 1_000_000;

  private static final java.util.regex.Pattern REPEATED_GROUP =
      java.util.regex.Pattern.compile("\\)\\{(?:\\d*,)?(\\d{1,9}),?}");
  private static final java.util.regex.Pattern REPETITION =
      java.util.regex.Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?}");

  private Patterns() {}

  /// Throws `IllegalArgumentException` for a pattern that RE2 lacks the syntax for.
  static com.google.re2j.Pattern compile(String regex) {
    try {
      if (expansion(regex) > MAX_EXPANSION) {
        throw new PatternSyntaxException("its repetitions are too large");
      }
      return com.google.re2j.Pattern.compile(
          regex.replaceAll("(?<!\\\\)\\\\u(\\p{XDigit}{4})", "\\\\x{$1}"));
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "the pattern '%s' is not supported by RE2, which has no lookarounds and no backreferences: %s"
              .formatted(Json.excerpt(regex), e.getDescription()),
          e);
    }
  }

  /// An upper bound for the size of the compiled pattern.
  private static double expansion(String regex) {
    double size =
        regex.length()
            + REPETITION
                .matcher(regex)
                .results()
                .mapToLong(each -> Long.parseLong(each.group(1)))
                .sum();
    return REPEATED_GROUP
        .matcher(regex)
        .results()
        .mapToDouble(each -> Math.max(1, Long.parseLong(each.group(1))))
        .reduce(size, (a, b) -> a * b);
  }
}
