package io.millrace.ops.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Writes JSON as YAML that parsers of YAML 1.1 and of 1.2 both read as the same values. It starts
/// from JSON so that the two formats cannot differ in what they hold.
public final class Yaml {
  /// A list without items has no block form.
  public static final String EMPTY_LIST = "[]\n";

  /// The JSON is our own, and its size was limited when it was generated.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /// Text that needs no quotes. It begins with a letter, as no number or time does. The exceptions
  /// are the words for booleans and null, and what some parsers take for an exponent.
  private static final Pattern PLAIN =
      Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null|e-?[0-9]+)$)[A-Za-z][\\w./-]*");

  /// YAML wants a question mark before a key of more than 1,024 characters.
  private static final int MAX_SIMPLE_KEY = 1000;

  private final JsonParser json;
  private final Writer out;

  private Yaml(JsonParser json, Writer out) {
    this.json = json;
    this.out = out;
  }

  /// Writes values as a list that is a whole document.
  public static void list(List<String> values, PrintWriter out) {
    try {
      for (String value : values) {
        item(value, out);
      }
    } catch (IOException e) {
      // A PrintWriter throws none, so the JSON was wrong.
      throw new UncheckedIOException(e);
    }
    out.print(values.isEmpty() ? EMPTY_LIST : "");
  }

  /// Writes a value as the next item of a list at the top of a document.
  public static void item(String value, Writer out) throws IOException {
    try (JsonParser json = JSON.createParser(value)) {
      json.nextToken();
      out.write('-');
      new Yaml(json, out).value(2, true);
    }
  }

  /// Writes the current value after its dash or colon, up to the end of its last line.
  private void value(int indent, boolean isItem) throws IOException {
    JsonToken first = json.currentToken();
    if (!first.isStructStart()) {
      out.write(" " + scalar(first) + "\n");
      return;
    }
    boolean isObject = first == JsonToken.START_OBJECT;
    if (json.nextToken().isStructEnd()) {
      out.write(isObject ? " {}\n" : " []\n");
      return;
    }
    String margin = " ".repeat(indent);
    out.write(isItem ? " " : "\n" + margin);
    while (true) {
      if (isObject) {
        String key = text(json.currentName());
        out.write(key.length() > MAX_SIMPLE_KEY ? "? " + key + "\n" + margin + ":" : key + ":");
        json.nextToken();
      } else {
        out.write('-');
      }
      value(indent + 2, !isObject);
      if (json.nextToken().isStructEnd()) {
        return;
      }
      out.write(margin);
    }
  }

  private String scalar(JsonToken token) throws IOException {
    return switch (token) {
      case VALUE_STRING -> text(json.getText());
      case VALUE_NUMBER_FLOAT -> number(json.getText());
      default -> json.getText();
    };
  }

  /// YAML 1.1 takes `1e3` for text: it wants a point, and a sign in the exponent.
  private static String number(String number) {
    int at = Math.max(number.indexOf('e'), number.indexOf('E'));
    if (at < 0) {
      return number;
    }
    String digits = number.substring(0, at);
    String exponent = number.substring(at + 1);
    return digits
        + (digits.contains(".") ? "e" : ".0e")
        + (Character.isDigit(exponent.charAt(0)) ? "+" : "")
        + exponent;
  }

  /// Not the escapes of JSON, whose pairs of surrogates YAML does not join.
  private static String text(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    text.codePoints()
        .forEach(
            code -> {
              switch (code) {
                case '"', '\\' -> quoted.append('\\').append((char) code);
                case '\n' -> quoted.append("\\n");
                case '\t' -> quoted.append("\\t");
                default -> {
                  if (Printable.isHarmless(code)) {
                    quoted.appendCodePoint(code);
                  } else if (Character.isBmpCodePoint(code)) {
                    quoted.append(String.format(Locale.ROOT, "\\u%04x", code));
                  } else {
                    quoted.append(String.format(Locale.ROOT, "\\U%08x", code));
                  }
                }
              }
            });
    return quoted.append('"').toString();
  }
}
