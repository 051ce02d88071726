package io.millrace.connection;

import java.net.SocketTimeoutException;

/// A node accepted the connection but did not respond in time: it is busy, or another service
/// listens on the port.
public final class NoResponseException extends SocketTimeoutException {
  private static final long serialVersionUID = 1L;

  public NoResponseException(String message) {
    super(message);
  }
}
