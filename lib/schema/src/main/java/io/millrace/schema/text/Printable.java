package io.millrace.schema.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Escapes users' text for a terminal. This applies to characters that the terminal would obey or
/// misrepresent: control characters, invisible ones, and changes of direction.
public final class Printable {
  private Printable() {}

  /// The text without quotes.
  public static String text(String text) {
    StringBuilder out = new StringBuilder(text.length());
    append(out, text);
    return out.toString();
  }

  /// A message that may contain users' text, on one line. Quotes and backslashes stay as they are.
  public static String message(@Nullable String message) {
    StringBuilder out = new StringBuilder();
    String.valueOf(message)
        .codePoints()
        .forEach(
            code -> {
              if (isHarmless(code)) {
                out.appendCodePoint(code);
              } else {
                append(out, Character.toString(code));
              }
            });
    return out.toString();
  }

  /// The bytes as text in quotes. Bytes that are not UTF-8 look like `\xff`.
  public static String quoted(ByteBuffer bytes) {
    StringBuilder out = new StringBuilder(bytes.remaining() + 2).append('"');
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer rest = bytes.duplicate();
    CharBuffer text = CharBuffer.allocate(Math.max(2, bytes.remaining()));
    while (rest.hasRemaining()) {
      CoderResult result = decoder.reset().decode(rest, text.clear(), true);
      append(out, text.flip().toString());
      for (int i = 0; result.isError() && i < result.length(); i++) {
        out.append(String.format(Locale.ROOT, "\\x%02x", rest.get()));
      }
    }
    return out.append('"').toString();
  }

  /// The bytes as they are if they are UTF-8.
  public static Optional<String> utf8(ByteBuffer bytes) {
    try {
      return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString());
    } catch (CharacterCodingException binary) {
      return Optional.empty();
    }
  }

  private static void append(StringBuilder out, String text) {
    text.codePoints()
        .forEach(
            code -> {
              switch (code) {
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                default -> {
                  if (isHarmless(code)) {
                    out.appendCodePoint(code);
                  } else {
                    out.append(String.format(Locale.ROOT, "\\u{%x}", code));
                  }
                }
              }
            });
  }

  /// How many cells of a terminal the text takes: two for characters of East Asia and pictures,
  /// none for marks on others.
  public static int width(String text) {
    return text.codePoints()
        .map(
            code ->
                switch (Character.getType(code)) {
                  case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK -> 0;
                  default -> isWide(code) ? 2 : 1;
                })
        .sum();
  }

  private static boolean isWide(int code) {
    return (code >= 0x1100 && code <= 0x115f)
        || (code >= 0x2e80 && code <= 0xa4cf)
        || (code >= 0xac00 && code <= 0xd7a3)
        || (code >= 0xf900 && code <= 0xfaff)
        || (code >= 0xfe30 && code <= 0xfe6f)
        || (code >= 0xff00 && code <= 0xff60)
        || (code >= 0xffe0 && code <= 0xffe6)
        || (code >= 0x1f300 && code <= 0x1faff)
        || (code >= 0x20000 && code <= 0x3fffd);
  }

  /// Whether a terminal shows the character, and does nothing else.
  public static boolean isHarmless(int code) {
    return switch (Character.getType(code)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.UNASSIGNED ->
          false;
      default -> true;
    };
  }
}
