package io.millrace.storage.file;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import io.millrace.host.ShortageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A disk that waits out a shortage of file descriptors. The node's budgets leave a reserve, so the
/// cause is external and temporary: the system's file table is full, or the limit was lowered.
/// Callers see a slow disk, never a failed one.
public final class DescriptorRetryDisk extends ForwardingDisk {
  private static final Logger LOG = LoggerFactory.getLogger(DescriptorRetryDisk.class);
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration REMINDER = Duration.ofSeconds(30);

  private final Clock clock;
  private final OpenFiles openFiles;
  private volatile Deadline nextWarning;

  private interface Call<T> {
    T run() throws IOException;
  }

  /// @param openFiles releases descriptors when the process runs out
  public DescriptorRetryDisk(Disk disk, Clock clock, OpenFiles openFiles) {
    super(disk);
    this.clock = clock;
    this.openFiles = openFiles;
    this.nextWarning = clock.deadlineIn(Duration.ZERO);
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    return retry(() -> super.open(path, mode));
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return retry(() -> super.openReadOnly(path));
  }

  @Override
  public File openUncached(Path path) throws IOException {
    return retry(() -> super.openUncached(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return retry(() -> super.list(directory));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    retry(
        () -> {
          super.forceDirectory(directory);
          return directory;
        });
  }

  /// Like every file operation, this finishes even if its task is cancelled.
  private <T> T retry(Call<T> call) throws IOException {
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return call.run();
        } catch (ShortageException e) {
          warn(e);
        }
        openFiles.shed();
        try {
          clock.sleep(PAUSE);
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void warn(ShortageException shortage) {
    if (clock.isPast(nextWarning)) {
      nextWarning = clock.deadlineIn(REMINDER);
      LOG.warn(
          "Cannot open {}. Closing idle segment files and retrying. If this persists,"
              + " raise the limit of open files (ulimit -n)",
          shortage.getMessage());
    }
  }
}
