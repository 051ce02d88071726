package io.millrace.coordinator;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Regular expressions that clients send.
///
/// They use RE2, which matches in linear time. Compiling one needs memory for all its repetitions
/// expanded, and a stack as deep as its groups are nested, so both are limited.
public final class ClientRegex {
  /// The maximum size with repetitions expanded; nested repetitions blow up a short expression.
  private static final long MAX_SIZE = 100_000;

  private static final int MAX_GROUPS = 500;
  private static final Pattern REPETITION = Pattern.compile("\\{(\\d+)(?:,(\\d*))?\\}");

  private ClientRegex() {}

  /// Compiles a client's expression.
  ///
  /// @throws PatternSyntaxException if it is invalid or too large
  public static Pattern compile(String regex) {
    if (size(regex) > MAX_SIZE) {
      throw new PatternSyntaxException("it is too long, or has too many repetitions", "");
    }
    // The number of groups bounds their nesting depth.
    if (regex.chars().filter(c -> c == '(').count() > MAX_GROUPS) {
      throw new PatternSyntaxException("it has more than " + MAX_GROUPS + " groups", "");
    }
    return Pattern.compile(regex);
  }

  /// Estimates the number of instructions of an expression, without compiling it.
  public static long instructions(String regex) {
    return Math.min(size(regex), MAX_SIZE);
  }

  /// Returns an upper bound for the expression's size with repetitions expanded. Counting stops
  /// beyond the limit.
  private static long size(String regex) {
    long size = regex.length();
    Matcher repetitions = REPETITION.matcher(regex);
    while (repetitions.find() && size <= MAX_SIZE) {
      size *= Math.max(1, Math.max(count(repetitions.group(1)), count(repetitions.group(2))));
    }
    return size;
  }

  private static long count(@Nullable String digits) {
    if (digits == null || digits.isEmpty()) {
      return 1;
    }
    return digits.length() > 6 ? MAX_SIZE : Long.parseLong(digits);
  }
}
