package io.millrace.listeners.net;

import java.io.IOException;

/// The bytes of a connection are not a sequence of frames. The connection must be closed.
public final class FramingException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int firstBytes;

  /// @param firstBytes the four bytes that should have been the length of a frame
  FramingException(String message, int firstBytes) {
    super(message);
    this.firstBytes = firstBytes;
  }

  int firstBytes() {
    return firstBytes;
  }
}
