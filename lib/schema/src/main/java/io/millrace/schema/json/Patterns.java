package io.millrace.schema.json;

import io.millrace.schema.model.Json;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Compiles the patterns of JSON Schemas. Most run on RE2, which takes linear time. RE2 has no
/// lookarounds, no backreferences and no large repetitions: those patterns run on the JDK's engine,
/// whose steps are counted, because it backtracks.
final class Patterns {
  /// RE2/J writes out counted repetitions, and nested ones multiply.
  private static final long MAX_RE2_SIZE = 5_000;

  static final int MAX_CHARS = 100_000;
  private static final int FREE_STEPS = 10_000;
  private static final int STEPS_PER_CHAR = 500;

  private Patterns() {}

  /// Says that a text is no pattern.
  static final class Invalid extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private Invalid(String regex, String reason) {
      super(
          "the pattern '%s' is not valid: %s".formatted(Json.excerpt(regex), Json.excerpt(reason)));
    }
  }

  /// Says that matching a text was given up.
  static final class TooSlow extends RuntimeException {
    private static final long serialVersionUID = 1;

    private TooSlow(String regex) {
      super(
          "the pattern '%s' takes too many steps for it".formatted(Json.excerpt(regex)),
          null,
          false,
          false);
    }
  }

  /// Returns a test of whether a text has a match, which throws [TooSlow]. Throws [Invalid].
  static Predicate<String> compile(String regex) {
    if (regex.length() > MAX_CHARS) {
      throw new Invalid(regex, "it has more than " + MAX_CHARS + " characters");
    }
    PatternText text = new PatternText(regex);
    try {
      if (text.size() <= MAX_RE2_SIZE) {
        com.google.re2j.Pattern linear = com.google.re2j.Pattern.compile(text.forRe2());
        return data -> linear.matcher(data).find();
      }
    } catch (com.google.re2j.PatternSyntaxException e) {
      // The other engine has more syntax.
    }
    try {
      Pattern backtracking = Pattern.compile(text.forJdk());
      return data -> find(backtracking, new Counted(regex, data));
    } catch (PatternSyntaxException e) {
      throw new Invalid(regex, e.getDescription());
    }
  }

  private static boolean find(Pattern pattern, Counted data) {
    try {
      // With these bounds, each lookahead asks for the length.
      return pattern.matcher(data).useTransparentBounds(true).find();
    } catch (StackOverflowError e) {
      throw new TooSlow(data.regex);
    }
  }

  /// A text that can be read only so often.
  private static final class Counted implements CharSequence {
    private final String regex;
    private final String text;
    private long stepsLeft;

    Counted(String regex, String text) {
      this.regex = regex;
      this.text = text;
      this.stepsLeft = FREE_STEPS + (long) STEPS_PER_CHAR * text.length();
    }

    private String read() {
      if (--stepsLeft < 0) {
        throw new TooSlow(regex);
      }
      return text;
    }

    @Override
    public int length() {
      return read().length();
    }

    @Override
    public char charAt(int index) {
      return read().charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return read().subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
