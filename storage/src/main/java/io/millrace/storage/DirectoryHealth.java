package io.millrace.storage;

import java.nio.file.Path;

/// What is wrong with a log directory.
final class DirectoryHealth {
  private final Path path;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final DamageReports damages;

  /// Written by [DirectoryWatch].
  private volatile DirectoryState state = DirectoryState.HEALTHY;

  DirectoryHealth(Path path, DirectoryFailure failure, DiskReserve reserve, DamageReports damages) {
    this.path = path;
    this.failure = failure;
    this.reserve = reserve;
    this.damages = damages;
  }

  DirectoryFailure failure() {
    return failure;
  }

  DiskReserve reserve() {
    return reserve;
  }

  DamageReports damages() {
    return damages;
  }

  DirectoryState state() {
    return state;
  }

  void enter(DirectoryState next) {
    state = next;
  }

  /// Keeps a producer from waiting for a disk that is known to hang.
  void throwIfHanging() throws LogDirectoryHangsException {
    DirectoryState known = state;
    if (known.hangs()) {
      throw new LogDirectoryHangsException(
          path + " " + known.description() + ". Records are refused until it answers again");
    }
  }
}
