package io.millrace.protocol;

/// The bytes are not a valid message: they contain a length past the end, a forbidden null, or a
/// bad varint. The sender violated the protocol, and no part of the message was used.
public sealed class MalformedMessageException extends RuntimeException
    permits LargeMessageException {
  private static final long serialVersionUID = 1;

  public MalformedMessageException(String message) {
    super(message);
  }
}
