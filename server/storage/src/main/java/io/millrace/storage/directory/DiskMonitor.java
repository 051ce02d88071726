package io.millrace.storage.directory;

import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.protocol.Uuid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// The task that monitors the log directories of a node ([DirectoryWatch]). It has its own thread,
/// because all virtual threads may be stuck behind calls to a hanging disk.
public final class DiskMonitor implements Closeable {
  private final Host host;
  private final List<LogDirectory> directories;
  private final LongSupplier metadataOffset;
  private final ToLongFunction<Uuid> recordedStamps;
  private final Runnable onChange;
  private final Periodic task;
  private volatile boolean isClosed;
  private int blockedTasks;

  /// @param metadataOffset the new stamp of a directory that has changed; negative to leave the
  ///   stamps as they are
  /// @param recordedStamps the stamp that the metadata have for a directory; negative if unknown
  /// @param onChange called when the state or the stamp of a directory has changed. Must not wait
  ///   for a disk
  public DiskMonitor(
      Host host,
      LogDirectories directories,
      LongSupplier metadataOffset,
      ToLongFunction<Uuid> recordedStamps,
      Runnable onChange) {
    this.recordedStamps = recordedStamps;
    this.host = host;
    this.directories = directories.all();
    this.metadataOffset = metadataOffset;
    this.onChange = onChange;
    this.task = new Periodic(host, "disk monitor");
  }

  public void start() {
    task.startDedicated(DirectoryWatch.TICK, this::tick);
  }

  private void tick() {
    long offset = metadataOffset.getAsLong();
    boolean hasChanged = false;
    int blocked = 0;
    for (LogDirectory directory : directories) {
      hasChanged |=
          directory.watch().tick(offset, recordedStamps.applyAsLong(directory.directoryId()));
      blocked += directory.watch().blockedTasks();
    }
    if (blocked != blockedTasks) {
      blockedTasks = blocked;
      host.tasks().compensateForBlocked(blocked);
    }
    if (hasChanged) {
      onChange.run();
    }
  }

  /// Waits until a call to a directory has been pending for so long that the disk counts as hung,
  /// and returns that directory. Works after [#close] too, so that a stop can give up. At most one
  /// task may call it.
  ///
  /// @param least the minimum wait
  public Path awaitHungDirectory(Duration least) throws InterruptedException {
    for (long ticks = 1; ; ticks++) {
      host.clock().sleep(DirectoryWatch.TICK);
      for (LogDirectory directory : directories) {
        if (isClosed) {
          var _ = directory.watch().age();
        }
        if (ticks >= least.dividedBy(DirectoryWatch.TICK) && directory.watch().isStuck()) {
          return directory.path();
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    task.close();
    isClosed = true;
    for (LogDirectory directory : directories) {
      directory.watch().close();
    }
  }
}
