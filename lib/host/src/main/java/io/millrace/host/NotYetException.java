package io.millrace.host;

import java.io.IOException;

/// A node cannot start because something is lacking that may come by itself, such as an address or
/// another node. So a later start may succeed with the same settings. The message is for the
/// operator.
public final class NotYetException extends IOException {
  private static final long serialVersionUID = 1L;

  public NotYetException(String message) {
    super(message);
  }
}
