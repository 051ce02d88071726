package io.millrace.security.sasl;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Parses the grammar of JAAS:
///
/// ```text
/// file    = { text "{" { entry } "}" ";" }
/// entry   = text flag { text "=" text } ";"
/// flag    = "required" | "requisite" | "sufficient" | "optional"
/// text    = word | quoted
/// ```
///
/// Comments and the escapes in quoted text are Java's, as in Kafka and the JDK. Unlike them, the
/// parser accepts unambiguous mistakes: a missing flag, a missing last semicolon, commas between
/// options, and unquoted values such as `1234` or `a@b`.
///
/// Errors are `IllegalArgumentException`s. They name the position and never quote the text, which
/// holds passwords.
final class JaasParser {
  private static final List<String> FLAGS =
      List.of("required", "requisite", "sufficient", "optional");

  private static final String ENDS_NAME = "=;,{}\"'/#";
  private static final String ENDS_VALUE = ";\"'";
  private static final int END = -1;

  private final String text;
  private final UnaryOperator<String> values;
  private int position;

  /// @param values is applied to the value of each option
  JaasParser(String text, UnaryOperator<String> values) {
    this.text = text;
    this.values = values;
  }

  /// Parses the text as exactly one entry.
  JaasLine line() {
    if (peek() == END) {
      throw mistake("a login module is missing");
    }
    JaasLine entry = entry();
    if (peek() != END) {
      throw mistake("text follows the semicolon, but only one login module is allowed");
    }
    return entry;
  }

  /// Parses the text as a file. Returns the entries of each section.
  SortedMap<String, List<JaasLine>> file() {
    TreeMap<String, List<JaasLine>> sections = new TreeMap<>();
    while (peek() != END) {
      String name = text(ENDS_NAME, "the name of a section");
      expect('{', "after the name of a section");
      List<JaasLine> entries = new ArrayList<>();
      while (peek() != '}' && peek() != END) {
        entries.add(entry());
      }
      expect('}', "at the end of a section");
      skipAll(';');
      if (sections.put(name, List.copyOf(entries)) != null) {
        throw mistake("a second section " + name + " ends");
      }
    }
    return sections;
  }

  private JaasLine entry() {
    String module = text(ENDS_NAME, "a login module");
    flag();
    TreeMap<String, String> options = new TreeMap<>();
    while (peek() != ';' && peek() != '}' && peek() != END) {
      String name = text(ENDS_NAME, "the name of an option");
      expect('=', "after the name of an option");
      options.put(name, value());
      skipAll(',');
    }
    skipAll(';');
    return new JaasLine(module, options);
  }

  private void flag() {
    if (peek() == ';' || peek() == END) {
      return;
    }
    int start = position;
    String word = text(ENDS_NAME, "a flag such as 'required'");
    if (peek() == '=') {
      position = start; // the name of the first option
    } else if (!FLAGS.contains(word.toLowerCase(Locale.ROOT))) {
      position = start;
      throw mistake("the flag must be one of " + String.join(", ", FLAGS));
    }
  }

  private String value() {
    boolean isQuoted = isQuote(peek());
    String value = text(ENDS_VALUE, "the value of an option");
    if (!isQuoted && (text.startsWith("//", position) || isQuote(at(position)))) {
      // Otherwise a password would be silently truncated, or a missing value would consume the next
      // option.
      throw mistake("the value of an option needs quotation marks");
    }
    try {
      return values.apply(value);
    } catch (IllegalArgumentException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
  }

  /// Reads quoted text, or a word up to one of the characters in `ends`.
  private String text(String ends, String expected) {
    if (isQuote(peek())) {
      return quoted();
    }
    int start = position;
    while (at(position) > ' ' && ends.indexOf(at(position)) < 0 && !isAtComment()) {
      position++;
    }
    if (position == start) {
      throw mistake(expected + " is expected");
    }
    return text.substring(start, position);
  }

  private String quoted() {
    int start = position;
    int quote = text.charAt(position++);
    StringBuilder content = new StringBuilder();
    while (position < text.length()) {
      char next = text.charAt(position++);
      if (next == quote) {
        return content.toString();
      }
      content.append(next == '\\' && position < text.length() ? escaped() : next);
    }
    position = start;
    throw mistake("a quotation mark is not closed");
  }

  private char escaped() {
    char first = text.charAt(position++);
    if (isOctal(first)) {
      int code = first - '0';
      for (int more = first <= '3' ? 2 : 1; more > 0 && isOctal(at(position)); more--) {
        code = code * 8 + text.charAt(position++) - '0';
      }
      return (char) code;
    }
    int known = "abfnrtv".indexOf(first);
    return known < 0 ? first : "\007\b\f\n\r\t\013".charAt(known);
  }

  private void expect(char wanted, String where) {
    if (peek() != wanted) {
      throw mistake("'" + wanted + "' is expected " + where);
    }
    position++;
  }

  private void skipAll(char separator) {
    while (peek() == separator) {
      position++;
    }
  }

  /// Skips whitespace and comments, and returns the next character.
  private int peek() {
    while (position < text.length()) {
      if (text.charAt(position) <= ' ') {
        position++;
      } else if (text.startsWith("//", position)) {
        while (at(position) != '\n' && at(position) != '\r' && at(position) != END) {
          position++;
        }
      } else if (text.startsWith("/*", position)) {
        int end = text.indexOf("*/", position + 2);
        if (end < 0) {
          throw mistake("a comment is not closed");
        }
        position = end + 2;
      } else {
        break;
      }
    }
    return at(position);
  }

  private boolean isAtComment() {
    return text.startsWith("//", position) || text.startsWith("/*", position);
  }

  private int at(int index) {
    return index < text.length() ? text.charAt(index) : END;
  }

  private static boolean isQuote(int character) {
    return character == '"' || character == '\'';
  }

  private static boolean isOctal(int character) {
    return character >= '0' && character <= '7';
  }

  private IllegalArgumentException mistake(String what) {
    long line = 1 + text.chars().limit(position).filter(each -> each == '\n').count();
    int column = position - text.lastIndexOf('\n', position - 1);
    return new IllegalArgumentException(
        what + " at " + (text.contains("\n") ? "line " + line + ", " : "") + "character " + column);
  }
}
