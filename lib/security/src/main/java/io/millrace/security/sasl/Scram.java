package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The two SCRAM mechanisms that Kafka supports, with their hash functions (RFC 5802, 7677).
public enum Scram {
  SHA_256(1, "SHA-256", "HmacSHA256"),
  SHA_512(2, "SHA-512", "HmacSHA512");

  /// Fewer iterations are rejected; more than the maximum would keep a server busy.
  public static final int MIN_ITERATIONS = 4096;

  public static final int MAX_ITERATIONS = 16384;

  private final byte id;
  private final String hash;
  private final String hmac;

  Scram(int id, String hash, String hmac) {
    this.id = (byte) id;
    this.hash = hash;
    this.hmac = hmac;
  }

  /// The id of the mechanism in the protocol.
  public byte id() {
    return id;
  }

  /// The mechanism name, such as `SCRAM-SHA-256`.
  public String mechanism() {
    return "SCRAM-" + hash;
  }

  public static Optional<Scram> forId(byte id) {
    return Stream.of(values()).filter(scram -> scram.id == id).findFirst();
  }

  public static Optional<Scram> forMechanism(String name) {
    return Stream.of(values()).filter(scram -> scram.mechanism().equals(name)).findFirst();
  }

  public byte[] hash(byte[] bytes) {
    try {
      return MessageDigest.getInstance(hash).digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public byte[] hmac(byte[] key, byte[] bytes) {
    return mac(key).doFinal(bytes);
  }

  byte[] hmac(byte[] key, String text) {
    return hmac(key, text.getBytes(StandardCharsets.UTF_8));
  }

  private Mac mac(byte[] key) {
    try {
      Mac mac = Mac.getInstance(hmac);
      // The JDK rejects an empty key. A single zero byte is an equivalent HMAC key.
      mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, hmac));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Derives the salted password, which is deliberately slow. The result is enough to authenticate,
  /// so it is a secret.
  public byte[] saltedPassword(String password, byte[] salt, int iterations) {
    Mac mac = mac(password.getBytes(StandardCharsets.UTF_8));
    mac.update(salt);
    byte[] last = mac.doFinal(new byte[] {0, 0, 0, 1});
    byte[] result = last.clone();
    for (int i = 1; i < iterations; i++) {
      last = mac.doFinal(last);
      for (int j = 0; j < result.length; j++) {
        result[j] ^= last[j];
      }
    }
    return result;
  }

  byte[] clientKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Client Key");
  }

  byte[] serverKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Server Key");
  }

  static byte[] xor(byte[] one, byte[] other) {
    byte[] result = one.clone();
    for (int i = 0; i < result.length; i++) {
      result[i] ^= other[i];
    }
    return result;
  }
}
