package io.millrace.security.tls;

import java.io.IOException;

/// TLS failed: a key or certificate cannot be read, or negotiation with the peer failed. The
/// message is meant for the operator.
public final class TlsException extends IOException {
  private static final long serialVersionUID = 1L;

  public TlsException(String message) {
    super(message);
  }

  TlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
