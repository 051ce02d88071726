package io.millrace.cluster.peer;

/// No controller responded in time.
public final class ControllerUnavailableException extends Exception {
  private static final long serialVersionUID = 1L;

  public ControllerUnavailableException(String message) {
    super(message);
  }
}
