package io.millrace.security.sasl;

import java.security.MessageDigest;

/// The salted keys that a server stores in place of a password. They can verify a password, but are
/// not enough to authenticate.
public final class ScramCredential {
  private final byte[] salt;
  private final byte[] storedKey;
  private final byte[] serverKey;
  private final int iterations;

  public ScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {
    this.salt = salt;
    this.storedKey = storedKey;
    this.serverKey = serverKey;
    this.iterations = iterations;
  }

  /// Derives the credential from the result of [Scram#saltedPassword], which clients also compute.
  public static ScramCredential of(
      Scram scram, byte[] saltedPassword, byte[] salt, int iterations) {
    return new ScramCredential(
        salt,
        scram.hash(scram.clientKey(saltedPassword)),
        scram.serverKey(saltedPassword),
        iterations);
  }

  /// Whether this credential was derived from `password`.
  public boolean matches(Scram scram, String password) {
    byte[] salted = scram.saltedPassword(password, salt, iterations);
    return MessageDigest.isEqual(scram.hash(scram.clientKey(salted)), storedKey);
  }

  public byte[] salt() {
    return salt.clone();
  }

  public byte[] storedKey() {
    return storedKey.clone();
  }

  public byte[] serverKey() {
    return serverKey.clone();
  }

  public int iterations() {
    return iterations;
  }
}
