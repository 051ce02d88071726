package io.millrace.security.sasl;

import java.io.IOException;

/// Authentication failed. The message gives the reason for the local log; it is not sent to the
/// rejected peer.
public final class LoginException extends IOException {
  private static final long serialVersionUID = 1L;

  public LoginException(String message) {
    super(message);
  }
}
