package io.millrace.cli.text;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An object of JSON in one line. Characters that a terminal would obey are escaped, which JSON
/// allows for every character.
public final class JsonLine {
  private final StringBuilder text = new StringBuilder("{");

  public JsonLine put(String name, @Nullable String value) {
    return raw(name, value == null ? "null" : quoted(value));
  }

  public JsonLine put(String name, long value) {
    return raw(name, Long.toString(value));
  }

  public JsonLine put(String name, boolean value) {
    return raw(name, Boolean.toString(value));
  }

  /// Puts bytes as text or, if they are not UTF-8, as `{"base64": "..."}`.
  public JsonLine put(String name, @Nullable ByteBuffer bytes) {
    return raw(name, of(bytes));
  }

  /// Puts a list of values that are JSON already.
  public JsonLine put(String name, List<String> json) {
    return raw(name, "[" + String.join(",", json) + "]");
  }

  /// Puts a value that is JSON already.
  public JsonLine raw(String name, String json) {
    text.append(text.length() > 1 ? "," : "").append(quoted(name)).append(':').append(json);
    return this;
  }

  public static String of(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return "null";
    }
    return Printable.utf8(bytes)
        .map(JsonLine::quoted)
        .orElseGet(
            () -> {
              byte[] copy = new byte[bytes.remaining()];
              bytes.duplicate().get(copy);
              return "{\"base64\":\"" + Base64.getEncoder().encodeToString(copy) + "\"}";
            });
  }

  public static String quoted(String value) {
    StringBuilder out = new StringBuilder(value.length() + 2).append('"');
    value
        .codePoints()
        .forEach(
            code -> {
              if (code == '"' || code == '\\') {
                out.append('\\').append((char) code);
              } else if (Printable.isHarmless(code)) {
                out.appendCodePoint(code);
              } else {
                for (char unit : Character.toChars(code)) {
                  out.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
                }
              }
            });
    return out.append('"').toString();
  }

  @Override
  public String toString() {
    return text + "}";
  }
}
