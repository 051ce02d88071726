package io.millrace.protocol;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Quotes users' text for a command that a message advises.
public final class ShellWord {
  private ShellWord() {}

  /// Returns one word for bash and zsh that stands for `text` and has no control characters.
  public static String of(String text) {
    if (text.matches("[A-Za-z0-9_./:@+,-]+")) {
      return text;
    }
    if (text.codePoints().allMatch(code -> code != '\'' && isVisible(code))) {
      return "'" + text + "'";
    }
    StringBuilder word = new StringBuilder("$'");
    for (int code : text.codePoints().toArray()) {
      if (isVisible(code) && "'\\!".indexOf(code) < 0) {
        word.appendCodePoint(code);
      } else {
        byte[] bytes = Character.toString(code).getBytes(StandardCharsets.UTF_8);
        word.append(HexFormat.of().withPrefix("\\x").formatHex(bytes));
      }
    }
    return word.append('\'').toString();
  }

  private static boolean isVisible(int code) {
    return (code >= ' ' && code <= '~') || Character.isLetterOrDigit(code);
  }
}
