package io.millrace.host;

import java.io.IOException;

/// There was no space for a write or a new directory entry: the disk is full, or the user's quota
/// is exhausted. A write may be partial. Nothing else has changed, so the operation can be retried.
public class DiskFullException extends IOException {
  private static final long serialVersionUID = 1L;

  public DiskFullException(String message) {
    super(message);
  }

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
