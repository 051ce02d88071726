package io.millrace.storage.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes files `file.delete.delay.ms` after they were renamed, or when the directory is closed.
/// Files left by a crash are removed after the next start.
public final class Deletions {
  private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

  /// The minimum time that renamed files stay. By then, a reader that was about to open one has
  /// done so.
  private static final long MIN_DELAY_NANOS = 1_000_000_000L;

  /// A step of a removal.
  public interface Removal {
    void run() throws IOException;
  }

  private record Pending(long sinceNanos, long dueNanos, Removal removal) {}

  private final Host host;
  private final Removal beforeUntraced;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Pending> pending = new ArrayList<>();

  /// @param beforeUntraced runs before the files of a segment are deleted without being renamed
  public Deletions(Host host, Removal beforeUntraced) {
    this.host = host;
    this.beforeUntraced = beforeUntraced;
  }

  /// Deletes segments that are no longer part of their log. Their files are renamed at once, so
  /// that a restart does not mistake them for segments of the log. If the directory has no space
  /// for the new names, or a file is missing, they are deleted at once.
  public void addSegments(List<Segment> segments, long delayMs) throws IOException {
    addSegments(segments, LogNames.DELETED, delayMs);
  }

  /// Deletes segments that others have replaced.
  public void addReplaced(List<Segment> segments, long delayMs) throws IOException {
    addSegments(segments, LogNames.REPLACED, delayMs);
  }

  private void addSegments(List<Segment> segments, String suffix, long delayMs) throws IOException {
    // The name of a file that is gone may soon be that of a new segment.
    List<Segment> renamed = new ArrayList<>();
    for (Segment segment : segments) {
      try {
        segment.rename(suffix);
        renamed.add(segment);
      } catch (DiskFullException | NoSuchFileException e) {
        beforeUntraced.run();
        segment.deleteFiles();
      }
    }
    add(
        delayMs,
        () -> {
          for (Segment segment : renamed) {
            segment.deleteFiles();
          }
        });
  }

  public void addFile(Path file, long delayMs) {
    add(delayMs, () -> host.disk().delete(file));
  }

  /// Deletes a partition's directory with all files in it.
  public void addDirectory(Path directory, long delayMs) {
    add(delayMs, () -> remove(host.disk(), directory));
  }

  /// Removes a partition's directory with all files in it.
  public static void remove(Disk disk, Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      disk.delete(directory.resolve(name));
    }
    disk.delete(directory);
  }

  private void add(long delayMs, Removal removal) {
    long now = host.clock().nanos();
    long dueNanos = now + Math.min(delayMs, Integer.MAX_VALUE) * 1_000_000L;
    lock.lock();
    try {
      pending.add(new Pending(now, dueNanos, removal));
    } finally {
      lock.unlock();
    }
  }

  /// Whether there are renamed files that are still to be removed.
  public boolean arePending() {
    lock.lock();
    try {
      return !pending.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Removes the files whose delay has expired.
  public void runDue() {
    long now = host.clock().nanos();
    run(next -> now - next.dueNanos >= 0);
  }

  /// Removes files before their delay has expired, because the disk is short of space.
  public void runEarly() {
    long now = host.clock().nanos();
    run(next -> now - next.sinceNanos >= MIN_DELAY_NANOS);
  }

  /// Removes all files, because they have no more readers.
  public void runAll() {
    run(_ -> true);
  }

  private void run(Predicate<Pending> isDue) {
    List<Pending> due = new ArrayList<>();
    lock.lock();
    try {
      for (Iterator<Pending> all = pending.iterator(); all.hasNext(); ) {
        Pending next = all.next();
        if (isDue.test(next)) {
          due.add(next);
          all.remove();
        }
      }
    } finally {
      lock.unlock();
    }
    for (Pending next : due) {
      try {
        next.removal.run();
      } catch (IOException e) {
        // Leaked disk space is no reason to stop. The next start retries.
        LOG.warn("could not remove deleted files: {}", e.toString());
      }
    }
  }
}
