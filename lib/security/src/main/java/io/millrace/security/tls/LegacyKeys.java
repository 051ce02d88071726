package io.millrace.security.tls;

import static io.millrace.security.tls.Der.OBJECT_ID;
import static io.millrace.security.tls.Der.OCTETS;
import static io.millrace.security.tls.Der.SEQUENCE;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/// Converts private keys from the older `openssl` formats to PKCS #8, the only format that the JDK
/// reads (RFC 5208, 5915, 8017).
final class LegacyKeys {
  /// The field of an EC key that names its curve.
  private static final int PARAMETERS = 0xa0;

  private static final byte[] VERSION = HexFormat.of().parseHex("020100");

  /// The algorithm rsaEncryption, without parameters.
  private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");

  /// The algorithm id-ecPublicKey. Its parameter is the curve.
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  private LegacyKeys() {}

  static byte[] rsa(byte[] key) {
    return element(SEQUENCE, VERSION, RSA, element(OCTETS, key));
  }

  /// Empty if the key does not name its curve.
  static Optional<byte[]> ec(byte[] key) {
    try {
      Der fields = new Der(key).sequence();
      fields.integer(); // the version
      fields.content(OCTETS); // the secret
      byte[] curve = element(OBJECT_ID, new Der(fields.content(PARAMETERS)).content(OBJECT_ID));
      return Optional.of(
          element(SEQUENCE, VERSION, element(SEQUENCE, EC, curve), element(OCTETS, key)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(tag);
    if (length < 0x80) {
      bytes.write(length);
    } else if (length < 0x100) {
      bytes.write(0x81);
      bytes.write(length);
    } else {
      bytes.write(0x82);
      bytes.write(length >>> 8);
      bytes.write(length);
    }
    for (byte[] part : parts) {
      bytes.writeBytes(part);
    }
    return bytes.toByteArray();
  }
}
