package io.millrace.config;

import io.millrace.metadata.config.InvalidConfigException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Decodes a settings file, in whichever encoding an editor saved it.
///
/// Files are UTF-8, unless a byte order mark or a zero in every other byte indicates another
/// encoding. A file that fails to decode is in an unknown code page. Its comments may contain
/// anything, but a setting with a non-ASCII character is rejected: a wrong guess could change a
/// path.
public final class PropertiesText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private PropertiesText() {}

  /// The text, without a byte order mark. Throws [InvalidConfigException] with one line that names
  /// the file and the line.
  public static String decode(String fileName, byte[] bytes) {
    Charset charset = charset(bytes);
    String text;
    try {
      text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      text = new String(bytes, StandardCharsets.ISO_8859_1);
      checkSettings(fileName, text);
    }
    // Concatenated files have a byte order mark at the start of each part.
    return text.indexOf(BYTE_ORDER_MARK) < 0
        ? text
        : text.replaceAll("(?m)^" + BYTE_ORDER_MARK + "+", "");
  }

  private static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int mark = ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
    if (mark == 0xfeff || (bytes[0] == 0 && bytes[1] != 0)) {
      return StandardCharsets.UTF_16BE;
    }
    if (mark == 0xfffe || (bytes[0] != 0 && bytes[1] == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static void checkSettings(String fileName, String text) {
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      boolean isComment = line.startsWith("#") || line.startsWith("!");
      if (!isComment && line.chars().anyMatch(letter -> letter > 0x7f)) {
        throw new InvalidConfigException(
            "a character that is not UTF-8: save the file as UTF-8, or write the character as \\uXXXX ("
                + fileName
                + ":"
                + (i + 1)
                + ")");
      }
    }
  }
}
