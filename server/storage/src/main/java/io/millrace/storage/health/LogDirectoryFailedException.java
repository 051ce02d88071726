package io.millrace.storage.health;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A write or an fsync in a log directory failed, now or before. Nothing is retried, because the
/// state of the unflushed bytes on the disk is unknown. The directory is offline until the node is
/// restarted.
public final class LogDirectoryFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  LogDirectoryFailedException(Path directory, @Nullable Throwable cause) {
    super(
        "log directory "
            + directory
            + " has failed and is offline until restart"
            + (cause == null ? "" : ": " + cause.getMessage()),
        cause);
  }
}
