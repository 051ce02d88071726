package io.millrace.metadata.log;

import java.io.IOException;

/// The stored metadata log cannot be read. The message is for the operator: it names the file, the
/// problem and a remedy.
public final class MetadataLogException extends IOException {
  private static final long serialVersionUID = 1L;

  public MetadataLogException(String message) {
    super(message);
  }
}
