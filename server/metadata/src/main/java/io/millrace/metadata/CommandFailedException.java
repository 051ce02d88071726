package io.millrace.metadata;

import io.millrace.protocol.message.ErrorCode;

/// A command has no result: this node is not the controller, it cannot write, or the change was not
/// committed in time. In the last two cases the change may still take effect.
public final class CommandFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ErrorCode error;

  public CommandFailedException(ErrorCode error, String message) {
    super(message);
    this.error = error;
  }

  /// The error to return to the client.
  public ErrorCode error() {
    return error;
  }
}
