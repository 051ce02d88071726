package io.millrace.storage.directory;

import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.protocol.Uuid;
import java.io.Closeable;
import java.io.IOException;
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

  @Override
  public void close() throws IOException {
    task.close();
    for (LogDirectory directory : directories) {
      directory.watch().close();
    }
  }
}
