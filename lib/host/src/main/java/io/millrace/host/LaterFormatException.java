package io.millrace.host;

import java.io.IOException;
import java.nio.file.Path;

/// A file is intact, but was written by a later version of Millrace. Nothing is repaired or
/// overwritten then. The message is for the operator.
public final class LaterFormatException extends IOException {
  private static final long serialVersionUID = 1L;

  public LaterFormatException(Path file, long found, long known) {
    super(
        "%s was written by a later version of Millrace: it has format %d, and this version reads up to %d. Start the later version (docs/deploy.md, 'Upgrades')"
            .formatted(file, found, known));
  }

  /// Throws if a file's format version is above the known one.
  public static void check(Path file, long found, long known) throws LaterFormatException {
    if (found > known) {
      throw new LaterFormatException(file, found, known);
    }
  }
}
