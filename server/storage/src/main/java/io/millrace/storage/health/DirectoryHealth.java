package io.millrace.storage.health;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/// The problems of a log directory.
public final class DirectoryHealth {
  private final Path path;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final DamageReports damages;
  private final AtomicInteger sharedWork = new AtomicInteger();
  private final LargeAppends largeAppends = new LargeAppends(this);

  /// Written by [io.millrace.storage.directory.DirectoryWatch].
  private volatile DirectoryState state = DirectoryState.HEALTHY;

  private volatile boolean isRetentionSuspended;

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

  /// Whether the disk neither hangs nor has failed.
  public boolean responds() {
    return !state.hangs() && !failure.hasHappened();
  }

  public void enter(DirectoryState next) {
    state = next;
    if (next.hangs()) {
      largeAppends.noteHang();
    }
  }

  public LargeAppends largeAppends() {
    return largeAppends;
  }

  /// Stops every deletion that the settings of a topic ask for, because they may be outdated.
  public void suspendRetention() {
    isRetentionSuspended = true;
  }

  public boolean isRetentionSuspended() {
    return isRetentionSuspended;
  }

  /// Called by a task that serves other directories too, before it may wait for this disk.
  public void beginSharedWork() {
    sharedWork.incrementAndGet();
  }

  public void endSharedWork() {
    sharedWork.decrementAndGet();
  }

  /// Whether a hanging disk would stop the work of other directories now.
  public boolean hasSharedWork() {
    return sharedWork.get() > 0;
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
