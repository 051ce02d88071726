package io.millrace.security.tls;

import java.io.IOException;

/// TLS cannot be used: a key or certificate cannot be read, or the other side does not agree. The
/// message is for people.
public final class TlsException extends IOException {
  private static final long serialVersionUID = 1L;

  public TlsException(String message) {
    super(message);
  }

  TlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
