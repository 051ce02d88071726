package io.millrace.listeners.net;

/// A response cannot be encoded. Nothing of it was sent, so another one can take its place.
final class UnsendableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnsendableException(Throwable cause) {
    super("the response cannot be encoded", cause);
  }
}
