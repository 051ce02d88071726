package io.millrace.connection;

import java.io.IOException;

/// A node does not support an API, or none of the versions that the caller knows. The message is
/// meant for the user.
public final class UnsupportedApiException extends IOException {
  private static final long serialVersionUID = 1L;

  UnsupportedApiException(String message) {
    super(message);
  }
}
