package io.millrace.cli;

import io.millrace.cli.text.Trouble;
import io.millrace.host.DiskFullException;
import io.millrace.host.LaterFormatException;
import io.millrace.host.NotYetException;
import io.millrace.metadata.LaterRecordException;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;

/// Distinguishes user errors from bugs, and describes them in one line that says what to do.
final class StartFailure {
  private StartFailure() {}

  /// Returns the message for a user error or a problem of the machine, or empty if the failure is
  /// neither. The most specific cause wins, however deeply it is wrapped.
  static Optional<String> explain(Throwable failure) {
    Optional<String> line = Optional.empty();
    for (Throwable cause = failure; cause != null && line.isEmpty(); cause = cause.getCause()) {
      line = explainOne(cause);
    }
    if (line.isEmpty() && failure instanceof IOException) {
      line = Optional.of("cannot start: " + failure.getMessage());
    }
    return line.map(text -> text.replace('\n', ' '));
  }

  /// Returns the entry of the manual for a failure that [#explain] knows.
  static Trouble entry(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InvalidConfigException) {
        return Trouble.A_SETTING_IS_REFUSED;
      } else if (cause instanceof BindException || cause instanceof UnknownHostException) {
        return Trouble.A_NODE_CANNOT_LISTEN;
      } else if (cause instanceof DiskFullException) {
        return Trouble.A_DISK_IS_FULL_OR_HANGS;
      } else if (cause instanceof MetadataLogException.LostVoter) {
        return Trouble.A_NODE_CANNOT_JOIN_ITS_CLUSTER;
      } else if (cause instanceof LogDirectoryException
          || cause instanceof FileSystemException
          || cause instanceof LaterFormatException
          || cause instanceof LaterRecordException) {
        return Trouble.A_DATA_DIRECTORY_IS_REFUSED;
      }
    }
    return Trouble.A_NODE_DOES_NOT_START;
  }

  /// Whether the failure is a lack that may pass, so that a later start can succeed as it is.
  ///
  /// @param rejoins whether a voter that has lost its directory joins again once there is a leader
  static boolean mayPass(Throwable failure, boolean rejoins) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotYetException
          || cause instanceof UnknownHostException
          || cause instanceof DiskFullException
          || isIoError(cause)
          || (rejoins && cause instanceof MetadataLogException.LostVoter)) {
        return true;
      }
    }
    return false;
  }

  /// Java has no type for `EIO`, only the system's text.
  private static boolean isIoError(Throwable cause) {
    return String.valueOf(cause.getMessage()).contains("Input/output error");
  }

  private static Optional<String> explainOne(Throwable cause) {
    return switch (cause) {
      case LaterFormatException e -> Optional.of(String.valueOf(e.getMessage()));
      case NotYetException e -> Optional.of(String.valueOf(e.getMessage()));
      case LaterRecordException e -> Optional.of(String.valueOf(e.getMessage()));
      case MetadataLogException e -> Optional.of("cannot start: " + e.getMessage());
      case InvalidConfigException e -> Optional.of(String.valueOf(e.getMessage()));
      case LogDirectoryException e when e.getCause() instanceof AccessDeniedException denied ->
          Optional.of(e.getMessage() + " (" + reason(denied) + ")");
      case LogDirectoryException e -> Optional.of(String.valueOf(e.getMessage()));
      case BindException e ->
          Optional.of(
              "cannot listen on "
                  + e.getMessage()
                  + ". Stop what uses the port, or choose another address with"
                  + " --set listeners=PLAINTEXT://127.0.0.1:<port> (0: any free port)");
      case UnknownHostException e ->
          Optional.of(
              "cannot listen: " + e.getMessage() + ". Set listeners to an address of this machine");
      case FileSystemException e when isIoError(e) ->
          Optional.of(e.getFile() + ": " + reason(e) + ". Check its disk");
      case FileSystemException e ->
          Optional.of(e.getFile() + ": " + reason(e) + ". Choose another with --data");
      default -> Optional.empty();
    };
  }

  /// Why a file or directory cannot be used, in words.
  static String reason(Exception failure) {
    return switch (failure) {
      case NoSuchFileException e -> "there is no such file";
      case AccessDeniedException e -> "permission denied";
      case FileAlreadyExistsException e -> "is a file, not a directory";
      case NotDirectoryException e -> "is not a directory";
      case FileSystemException e when e.getReason() != null -> String.valueOf(e.getReason());
      default -> String.valueOf(failure.getMessage());
    };
  }
}
