package io.millrace.host;

import java.io.IOException;

/// The process or the system is out of file descriptors or kernel memory for now. Nothing was
/// changed, so the operation can be retried. It says nothing about the state of the disk.
public final class ShortageException extends IOException {
  private static final long serialVersionUID = 1L;

  public ShortageException(String message) {
    super(message);
  }

  public ShortageException(String message, Throwable cause) {
    super(message, cause);
  }
}
