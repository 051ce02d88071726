package io.millrace.bench.raw;

import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;

/// A broker has answered with an error.
final class ErrorResponse extends IOException {
  private static final long serialVersionUID = 1;

  ErrorResponse(String message) {
    super(message);
  }

  ErrorResponse(String request, Connection broker, ErrorCode error) {
    this(request + " failed with " + error + " at " + broker);
  }
}
