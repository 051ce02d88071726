package io.millrace.storage.segment;

import java.io.IOException;

/// An index file does not match its segment. It is rebuilt from the segment.
public final class CorruptIndexException extends IOException {
  private static final long serialVersionUID = 1L;

  public CorruptIndexException(String message) {
    super(message);
  }
}
