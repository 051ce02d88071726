package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;

/// The client side of PLAIN. It sends the password in clear text, so only TLS protects it.
public record PlainClient(String user, String password) implements ClientExchange {
  @Override
  public byte[] first() {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean isDone() {
    return true;
  }

  @Override
  public byte[] next(byte[] challenge) {
    return new byte[0];
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "PLAIN as " + user;
  }
}
