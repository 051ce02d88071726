package io.millrace.security.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Reads the elements of a DER encoding (X.690) one after the other.
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTETS = 0x04;
  static final int OBJECT_ID = 0x06;
  static final int SEQUENCE = 0x30;

  private static final int MAX_LENGTH_BYTES = 3;

  private final ByteBuffer rest;

  Der(byte[] bytes) {
    this.rest = ByteBuffer.wrap(bytes);
  }

  /// Whether there is a next element, and it has this tag.
  boolean isAt(int tag) {
    return rest.hasRemaining() && (rest.get(rest.position()) & 0xff) == tag;
  }

  Der sequence() throws IOException {
    return new Der(content(SEQUENCE));
  }

  /// Returns the encoded identifier in hexadecimal digits.
  String objectId() throws IOException {
    return HexFormat.of().formatHex(content(OBJECT_ID));
  }

  int integer() throws IOException {
    byte[] bytes = content(INTEGER);
    if (bytes.length == 0 || bytes.length > Integer.BYTES) {
      throw malformed();
    }
    return new BigInteger(bytes).intValue();
  }

  /// Returns the content of the next element, which must have this tag.
  byte[] content(int tag) throws IOException {
    if (!isAt(tag) || rest.remaining() < 2) {
      throw malformed();
    }
    rest.get();
    int length = rest.get() & 0xff;
    if (length >= 0x80) {
      int count = length & 0x7f;
      if (count > MAX_LENGTH_BYTES || count > rest.remaining()) {
        throw malformed();
      }
      length = 0;
      for (int i = 0; i < count; i++) {
        length = (length << 8) | (rest.get() & 0xff);
      }
    }
    if (length > rest.remaining()) {
      throw malformed();
    }
    byte[] content = new byte[length];
    rest.get(content);
    return content;
  }

  private static IOException malformed() {
    return new IOException("malformed DER");
  }
}
