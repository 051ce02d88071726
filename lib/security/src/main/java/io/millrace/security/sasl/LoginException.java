package io.millrace.security.sasl;

import java.io.IOException;

/// Authentication failed. The message gives the reason for the local log; it is not sent to the
/// rejected peer.
public final class LoginException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean isTemporary;

  public LoginException(String message) {
    this(message, false);
  }

  private LoginException(String message, boolean isTemporary) {
    super(message);
    this.isTemporary = isTemporary;
  }

  /// A failure at the server that another attempt may not meet. Clients retry only if their
  /// connection is closed without a response.
  public static LoginException temporary(String message) {
    return new LoginException(message, true);
  }

  public boolean isTemporary() {
    return isTemporary;
  }
}
