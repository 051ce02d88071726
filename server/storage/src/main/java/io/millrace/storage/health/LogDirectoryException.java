package io.millrace.storage.health;

import java.io.IOException;

/// A log directory cannot be used, for a reason that its operator can fix: it is locked by another
/// process, belongs to another node or cluster, or is not a directory. The message is one line that
/// says what is wrong and what to do.
public final class LogDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  public LogDirectoryException(String message) {
    super(message);
  }

  public LogDirectoryException(String message, Throwable cause) {
    super(message, cause);
  }

  /// Whether the cause is the disk itself rather than its content.
  public boolean isDiskFailure() {
    return getCause() != null;
  }
}
