package io.millrace.storage.health;

import java.io.IOException;

/// Nothing was appended, because the disk of the log directory hangs. The same append may succeed
/// later.
public final class LogDirectoryHangsException extends IOException {
  private static final long serialVersionUID = 1L;

  LogDirectoryHangsException(String message) {
    super(message);
  }
}
