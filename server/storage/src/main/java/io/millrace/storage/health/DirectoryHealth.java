package io.millrace.storage.health;

import java.nio.file.Path;

/// The problems of a log directory.
public final class DirectoryHealth {
  private final Path path;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final DamageReports damages;

  /// Written by [io.millrace.storage.directory.DirectoryWatch].
  private volatile DirectoryState state = DirectoryState.HEALTHY;

  public DirectoryHealth(
      Path path, DirectoryFailure failure, DiskReserve reserve, DamageReports damages) {
    this.path = path;
    this.failure = failure;
    this.reserve = reserve;
    this.damages = damages;
  }

  public DirectoryFailure failure() {
    return failure;
  }

  public DiskReserve reserve() {
    return reserve;
  }

  public DamageReports damages() {
    return damages;
  }

  public DirectoryState state() {
    return state;
  }

  public void enter(DirectoryState next) {
    state = next;
  }

  /// Keeps a producer from waiting for a disk that is known to hang.
  public void throwIfHanging() throws LogDirectoryHangsException {
    DirectoryState known = state;
    if (known.hangs()) {
      throw new LogDirectoryHangsException(
          path + " " + known.description() + ". Records are refused until it responds again");
    }
  }
}
