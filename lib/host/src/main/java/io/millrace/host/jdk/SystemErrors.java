package io.millrace.host.jdk;

import io.millrace.host.DiskFullException;
import io.millrace.host.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Recognises a full disk and descriptor exhaustion by the OS error message, because the JDK does
/// not expose errno. `bin/millrace` sets the locale so that the messages are in English.
final class SystemErrors {
  private static final List<String> FULL =
      List.of("No space left on device", "Disk quota exceeded", "Disc quota exceeded");

  private static final List<String> SHORT =
      List.of(
          "Too many open files",
          "Too many open files in system",
          "No file descriptors available",
          "Cannot allocate memory");

  private SystemErrors() {}

  /// Maps an exception from the JDK to the one to throw.
  static IOException translate(IOException e, Path path) {
    String message = String.valueOf(e.getMessage());
    for (String known : FULL) {
      if (message.endsWith(known)) {
        return new DiskFullException(path + ": " + known, e);
      }
    }
    return name(e, path);
  }

  /// Adds the path to a failure of an open file, of which the JDK tells only the reason.
  static IOException name(IOException e, Path path) {
    return e.getClass() == IOException.class ? new IOException(path + ": " + e.getMessage(), e) : e;
  }

  /// Whether the disk has failed to do something that the file system supports.
  static boolean isDiskError(IOException e) {
    return String.valueOf(e.getMessage()).endsWith("Input/output error");
  }

  /// Like [#translate], for a failure to open a file or directory. Such a failure has changed
  /// nothing.
  static IOException translateOpening(IOException e, Path path) {
    String message = String.valueOf(e.getMessage());
    for (String known : SHORT) {
      if (message.endsWith(known)) {
        return new ShortageException(path + ": " + known, e);
      }
    }
    return translate(e, path);
  }
}
