package io.millrace.storage.health;

import io.millrace.host.DiskFullException;

/// An append was refused because the disk of the log directory has too little room. Nothing was
/// written, and the same append succeeds once there is more. The message is for people, and says
/// how to make room.
public final class LogDirectoryFullException extends DiskFullException {
  private static final long serialVersionUID = 1L;

  LogDirectoryFullException(String message) {
    super(message);
  }
}
