package io.millrace.storage.health;

import io.millrace.host.DiskFullException;

/// An append was rejected because the disk of the log directory is short of space. Nothing was
/// written, and the same append succeeds once there is more. The message tells the operator how to
/// free space.
public final class LogDirectoryFullException extends DiskFullException {
  private static final long serialVersionUID = 1L;

  LogDirectoryFullException(String message) {
    super(message);
  }
}
