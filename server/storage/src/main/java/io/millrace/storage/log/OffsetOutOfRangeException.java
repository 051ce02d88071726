package io.millrace.storage.log;

/// The requested offset is below the log start offset or beyond the log end offset.
public final class OffsetOutOfRangeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OffsetOutOfRangeException(String message) {
    // Consumers run into this in normal operation, so there is no stack trace.
    super(message, null, false, false);
  }
}
