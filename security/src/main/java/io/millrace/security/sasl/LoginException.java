package io.millrace.security.sasl;

import java.io.IOException;

/// A login failed. The message says why, for the logs of the side that refuses; the refused side is
/// not told.
public final class LoginException extends IOException {
  private static final long serialVersionUID = 1L;

  public LoginException(String message) {
    super(message);
  }
}
