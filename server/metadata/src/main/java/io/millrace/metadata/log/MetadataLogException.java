package io.millrace.metadata.log;

import java.io.IOException;

/// The stored metadata log cannot be read. The message is for the operator: it names the file, the
/// problem and a remedy.
public sealed class MetadataLogException extends IOException {
  private static final long serialVersionUID = 1L;

  public MetadataLogException(String message) {
    super(message);
  }

  /// A voter has lost its directory, and the other voters refuse it as a new one.
  public static final class LostVoter extends MetadataLogException {
    private static final long serialVersionUID = 1L;

    public LostVoter(String message) {
      super(message);
    }
  }
}
