package io.millrace.cli.client;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads lines as raw bytes in any encoding, without line terminators or a byte order mark. Input
/// with a UTF-16 mark is converted to UTF-8.
public final class ByteLines {
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] LITTLE_ENDIAN_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] BIG_ENDIAN_MARK = {(byte) 0xfe, (byte) 0xff};

  private final InputStream in;
  private boolean isFirst = true;

  /// Null unless the input is UTF-16.
  private @Nullable Reader utf16;

  public ByteLines(InputStream in) {
    this.in = new BufferedInputStream(in, 1 << 16);
  }

  /// The next line; null after the last one.
  public byte @Nullable [] next() throws IOException {
    if (isFirst) {
      isFirst = false;
      if (skip(LITTLE_ENDIAN_MARK)) {
        utf16 =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_16LE.newDecoder()));
      } else if (skip(BIG_ENDIAN_MARK)) {
        utf16 =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_16BE.newDecoder()));
      } else {
        var _ = skip(BYTE_ORDER_MARK);
      }
    }
    byte[] bytes = utf16 == null ? nextBytes() : nextText(utf16);
    if (bytes == null) {
      return null;
    }
    boolean hasReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
    return hasReturn ? Arrays.copyOf(bytes, bytes.length - 1) : bytes;
  }

  private byte @Nullable [] nextBytes() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int each = in.read();
    if (each < 0) {
      return null;
    }
    while (each >= 0 && each != '\n') {
      line.write(each);
      each = in.read();
    }
    return line.toByteArray();
  }

  private static byte @Nullable [] nextText(Reader text) throws IOException {
    StringBuilder line = new StringBuilder();
    try {
      int each = text.read();
      if (each < 0) {
        return null;
      }
      while (each >= 0 && each != '\n') {
        line.append((char) each);
        each = text.read();
      }
    } catch (CharacterCodingException e) {
      throw new IOException("the input has the byte order mark of UTF-16, but is not UTF-16", e);
    }
    return line.toString().getBytes(StandardCharsets.UTF_8);
  }

  /// Returns whether the input began with `mark`.
  private boolean skip(byte[] mark) throws IOException {
    in.mark(mark.length);
    for (byte each : mark) {
      // Interactive input may be just one character and a line end, so do not read ahead.
      if (in.read() != Byte.toUnsignedInt(each)) {
        in.reset();
        return false;
      }
    }
    return true;
  }

  /// Where `part` begins in `line`, -1 if nowhere.
  public static int indexOf(byte[] line, byte[] part) {
    for (int i = 0; i + part.length <= line.length; i++) {
      if (Arrays.equals(line, i, i + part.length, part, 0, part.length)) {
        return i;
      }
    }
    return -1;
  }
}
