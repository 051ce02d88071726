package io.millrace.bucket;

import java.io.IOException;

/// A program that serves S3.
interface ServerProgram {
  /// Writes the configuration, and returns the command.
  ProcessBuilder command() throws IOException, InterruptedException;

  /// Creates the bucket if necessary. Returns false while the server is not ready for uploads.
  boolean tryPrepare();
}
