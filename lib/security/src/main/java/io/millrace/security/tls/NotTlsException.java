package io.millrace.security.tls;

import io.millrace.host.Net;
import java.io.IOException;

/// A client did not begin with TLS.
public final class NotTlsException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int firstBytes;

  @SuppressWarnings("serial") // never serialized
  private final Net.Connection plain;

  NotTlsException(int firstBytes, Net.Connection plain) {
    super("it does not speak TLS");
    this.firstBytes = firstBytes;
    this.plain = plain;
  }

  /// The plaintext connection, for sending an error in the client's own protocol.
  public Net.Connection plain() {
    return plain;
  }

  /// The first four bytes that it sent.
  public int firstBytes() {
    return firstBytes;
  }
}
