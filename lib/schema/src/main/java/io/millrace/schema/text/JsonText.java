package io.millrace.schema.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Writes JSON with Jackson, and escapes every character that a terminal would obey.
public final class JsonText {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .characterEscapes(new NumericEscapes())
          .build();

  private JsonText() {}

  /// Generates one JSON value.
  @FunctionalInterface
  public interface Content {
    void writeTo(JsonGenerator json) throws IOException;
  }

  /// Writes a value to `out`, which stays open.
  public static void write(Content content, Writer out) throws IOException {
    JsonGenerator json = FACTORY.createGenerator(new TerminalSafeWriter(out));
    content.writeTo(json);
    // Not closed after a failure, which would complete the unfinished value.
    json.close();
  }

  static String of(Content content) {
    StringWriter out = new StringWriter();
    try {
      write(content, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString();
  }

  /// Escapes all control characters by their code. Jackson would abbreviate line feed and tab.
  private static final class NumericEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    private final int[] ascii = standardAsciiEscapesForJSON();

    NumericEscapes() {
      Arrays.fill(ascii, 0, ' ', ESCAPE_STANDARD);
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return null;
    }
  }

  /// Escapes the remaining unsafe characters, which occur only inside strings. Jackson's escapes
  /// see one half of a surrogate pair at a time, so they cannot tell an emoji from an invisible
  /// tag.
  private static final class TerminalSafeWriter extends Writer {
    private static final char DELETE = 0x7f;

    private final Writer out;

    /// A high surrogate that awaits its second half, or 0.
    private char pending;

    TerminalSafeWriter(Writer out) {
      this.out = out;
    }

    @Override
    public void write(char[] chars, int offset, int length) throws IOException {
      int plain = offset;
      for (int i = offset; i < offset + length; i++) {
        if (chars[i] >= DELETE || pending != 0) {
          out.write(chars, plain, i - plain);
          plain = i + 1;
          accept(chars[i]);
        }
      }
      out.write(chars, plain, offset + length - plain);
    }

    private void accept(char unit) throws IOException {
      char high = pending;
      pending = 0;
      if (Character.isSurrogatePair(high, unit)) {
        emit(Character.toCodePoint(high, unit));
        return;
      }
      if (high != 0) {
        emit(high);
      }
      if (Character.isHighSurrogate(unit)) {
        pending = unit;
      } else {
        emit(unit);
      }
    }

    private void emit(int code) throws IOException {
      boolean isHarmless = Printable.isHarmless(code);
      for (char unit : Character.toChars(code)) {
        if (isHarmless) {
          out.write(unit);
        } else {
          out.write("\\u" + HexFormat.of().toHexDigits(unit));
        }
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
