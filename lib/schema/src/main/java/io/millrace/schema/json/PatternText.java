package io.millrace.schema.json;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A pattern in the syntax of ECMA-262, translated for the two engines of [Patterns].
final class PatternText {
  /// An empty lookahead. The JDK's engine can try empty alternatives for ever without reading the
  /// text, so one follows each choice, to have it counted as a step.
  private static final String STEP = "(?=)";

  private static final Pattern ESCAPE =
      Pattern.compile(
          "(?s)\\\\(?:u\\{(\\p{XDigit}+)}|u(\\p{XDigit}{4})|[pPx]\\{[\\w=]+}|k<\\w+>|[1-9]\\d*|c\\p{Alpha}|.|\\z)");
  private static final Pattern GROUP =
      Pattern.compile("\\((?:\\?(?:[=!>]|<[=!]|P?<\\w+>|[a-zA-Z-]*[:)]))?");
  private static final Pattern QUANTIFIER =
      Pattern.compile("(?:[*+?]|\\{(\\d{1,9})(?:,(\\d{0,9}))?})\\??");
  private static final Pattern ZERO_WIDTH = Pattern.compile("\\\\[bBAGZzk1-9].*");

  /// The long names of the most common Unicode categories, which neither engine knows.
  private static final Map<String, String> CATEGORIES =
      Map.of(
          "Letter",
          "L",
          "Uppercase_Letter",
          "Lu",
          "Lowercase_Letter",
          "Ll",
          "Mark",
          "M",
          "Number",
          "N",
          "Decimal_Number",
          "Nd",
          "digit",
          "Nd",
          "Punctuation",
          "P",
          "Symbol",
          "S",
          "Separator",
          "Z");

  private final String source;
  private final StringBuilder re2 = new StringBuilder();
  private final StringBuilder jdk = new StringBuilder();

  /// The sizes of the enclosing groups so far.
  private final ArrayDeque<Double> outer = new ArrayDeque<>();

  private double size;

  /// The size of what a quantifier would repeat.
  private double last;

  private int at;

  PatternText(String source) {
    this.source = source;
    while (at < source.length()) {
      next();
    }
  }

  String forRe2() {
    return re2.toString();
  }

  String forJdk() {
    return jdk.toString();
  }

  /// About the number of RE2's instructions.
  double size() {
    return size + outer.stream().mapToDouble(each -> each).sum();
  }

  private void next() {
    char first = source.charAt(at);
    Matcher quantifier = "*+?{".indexOf(first) < 0 ? null : take(QUANTIFIER);
    if (quantifier != null) {
      repeat(quantifier);
    } else if (first == '(') {
      String head = Objects.requireNonNull(take(GROUP)).group();
      // The JDK has no underscores in names, and no P before them.
      add(head, head.replace("_", "0").replace("?P<", "?<") + STEP);
      if (!head.endsWith(")")) {
        outer.push(size);
        size = 0;
      }
    } else if (first == ')' && !outer.isEmpty()) {
      at++;
      add(")", ")");
      last = size + 2;
      size = outer.pop() + last;
    } else {
      last = 1;
      size++;
      atom(first);
    }
  }

  private void repeat(Matcher quantifier) {
    add(quantifier.group(), quantifier.group() + STEP);
    String most =
        quantifier.group(2) == null || quantifier.group(2).isEmpty()
            ? quantifier.group(1)
            : quantifier.group(2);
    double repeated = (last + 1) * (most == null ? 1 : Math.max(1, Long.parseLong(most)));
    size += repeated - last;
    last = repeated;
  }

  private void atom(char first) {
    if (first == '\\') {
      escape(false);
    } else if (first == '[') {
      characterClass();
    } else {
      at++;
      String text = String.valueOf(first);
      add(
          text,
          switch (first) {
            case '|' -> "|" + STEP;
            case '^' -> "(?:" + STEP + "^)";
            case '$' -> "(?:" + STEP + "\\z)"; // the JDK's $ also matches before a last line feed
            case '{' -> "\\{";
            default -> text;
          });
    }
  }

  private void escape(boolean isInClass) {
    Matcher escape = Objects.requireNonNull(take(ESCAPE));
    String text = escape.group();
    if (escape.group(1) != null || escape.group(2) != null) {
      String code = "\\x{" + Objects.requireNonNullElse(escape.group(1), escape.group(2)) + "}";
      // The JDK joins the halves of a surrogate pair only in their original form.
      add(code, escape.group(1) != null ? code : text);
    } else if (text.matches("\\\\[pP]\\{.*")) {
      String name =
          text.substring(3, text.length() - 1).replaceFirst("^(General_Category|gc)=", "");
      String property = text.substring(0, 3) + CATEGORIES.getOrDefault(name, name) + "}";
      add(property, property);
    } else if (text.equals("\\0") || (isInClass && text.equals("\\b"))) {
      add(text, text.equals("\\0") ? "\\x00" : "\\x08");
    } else if (!isInClass && ZERO_WIDTH.matcher(text).matches()) {
      add(text, "(?:" + STEP + text.replace("_", "0") + ")");
    } else {
      add(text, text);
    }
  }

  private void characterClass() {
    if (source.startsWith("[^]", at) || source.startsWith("[]", at)) {
      // ECMA-262 has empty classes. To RE2, this bracket is a member of a class that goes on.
      String empty = source.substring(at, source.indexOf(']', at) + 1);
      at += empty.length();
      add(empty, empty.length() == 2 ? "[^\\s\\S]" : "[\\s\\S]");
      return;
    }
    at++;
    add("[", "[");
    while (at < source.length() && source.charAt(at) != ']') {
      if (source.charAt(at) == '\\') {
        escape(true);
      } else {
        String member = String.valueOf(source.charAt(at++));
        // The JDK has classes inside classes, and their intersection.
        add(member, "[&".contains(member) ? "\\" + member : member);
      }
    }
    if (at < source.length()) {
      at++;
      add("]", "]");
    }
  }

  /// Moves past a match at the current position; returns null if there is none.
  private @Nullable Matcher take(Pattern token) {
    Matcher matcher = token.matcher(source).region(at, source.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }

  private void add(String forRe2, String forJdk) {
    re2.append(forRe2);
    jdk.append(forJdk);
  }
}
