package io.millrace.storage.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes files `file.delete.delay.ms` after they were renamed, or when the directory is closed.
/// Files left by a crash are removed after the next start.
///
/// The file system frees blocks within its next commit, which an fsync has to wait for. So each
/// round removes a limited number of bytes. The limit grows while files are overdue.
public final class Deletions {
  private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

  /// The minimum time that renamed files stay. By then, a reader that was about to open one has
  /// done so.
  private static final long MIN_DELAY_NANOS = 1_000_000_000L;

  /// What a round removes, and again for each second that the next file is overdue.
  static final long ROUND_BYTES = 128L << 20;

  /// A step of a removal.
  public interface Removal {
    void run() throws IOException;
  }

  /// Removes files until `bytes` are freed, and returns the freed bytes. Less means that it is
  /// done.
  private interface Files {
    long remove(long bytes) throws IOException;
  }

  /// @param isTrace whether the files show a start that their segments were deleted, not lost
  private record Pending(long sinceNanos, long dueNanos, boolean isTrace, Files files) {}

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
    Deque<Segment> renamed = new ArrayDeque<>();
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
        suffix.equals(LogNames.DELETED),
        bytes -> {
          long freed = 0;
          while (freed < bytes && !renamed.isEmpty()) {
            Segment segment = renamed.element();
            freed += segment.sizeInBytes();
            segment.deleteFiles();
            renamed.remove();
          }
          return freed;
        });
  }

  public void addFile(Path file, long delayMs) {
    add(delayMs, true, _ -> removeFile(host.disk(), file));
  }

  /// Deletes a partition's directory with all files in it.
  public void addDirectory(Path directory, long delayMs) {
    add(delayMs, false, bytes -> remove(host.disk(), directory, bytes));
  }

  /// Removes a partition's directory with all files in it.
  public static void remove(Disk disk, Path directory) throws IOException {
    var _ = remove(disk, directory, Long.MAX_VALUE);
  }

  private static long remove(Disk disk, Path directory, long bytes) throws IOException {
    long freed = 0;
    for (String name : disk.list(directory)) {
      freed += removeFile(disk, directory.resolve(name));
      if (freed >= bytes) {
        return freed;
      }
    }
    disk.delete(directory);
    return freed;
  }

  private static long removeFile(Disk disk, Path file) throws IOException {
    long size;
    try {
      size = disk.size(file);
    } catch (NoSuchFileException e) {
      size = 0;
    }
    disk.delete(file);
    return size;
  }

  private void add(long delayMs, boolean isTrace, Files files) {
    long now = host.clock().nanos();
    long dueNanos = now + Math.min(delayMs, Integer.MAX_VALUE) * 1_000_000L;
    lock.lock();
    try {
      pending.add(new Pending(now, dueNanos, isTrace, files));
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

  /// Removes some of the files whose delay has expired.
  ///
  /// @param beforeTraces runs first if files of deleted segments are among them
  public void runDue(Removal beforeTraces) throws IOException {
    long now = host.clock().nanos();
    Set<Pending> due = Collections.newSetFromMap(new IdentityHashMap<>());
    lock.lock();
    try {
      pending.stream().filter(next -> now - next.dueNanos >= 0).forEach(due::add);
    } finally {
      lock.unlock();
    }
    if (due.stream().anyMatch(Pending::isTrace)) {
      beforeTraces.run();
    }
    run(due::contains, next -> ROUND_BYTES * (1 + (now - next.dueNanos) / 1_000_000_000L));
  }

  /// Removes files before their delay has expired, because the disk is short of space.
  public void runEarly() {
    long now = host.clock().nanos();
    run(next -> now - next.sinceNanos >= MIN_DELAY_NANOS, _ -> Long.MAX_VALUE);
  }

  /// Removes all files, because they have no more readers.
  public void runAll() {
    run(_ -> true, _ -> Long.MAX_VALUE);
  }

  private void run(Predicate<Pending> isDue, ToLongFunction<Pending> limit) {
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
    long freed = 0;
    List<Pending> unfinished = new ArrayList<>();
    for (Pending next : due) {
      long allowed = limit.applyAsLong(next);
      try {
        freed += freed < allowed ? next.files.remove(allowed - freed) : 0;
        if (freed >= allowed) {
          unfinished.add(next);
        }
      } catch (DiskFullException e) {
        LOG.warn("could not remove deleted files, and will try again: {}", e.getMessage());
        unfinished.add(next);
      } catch (IOException e) {
        // Leaked disk space is no reason to stop. The next start retries.
        LOG.warn("could not remove deleted files: {}", e.toString());
      }
    }
    lock.lock();
    try {
      pending.addAll(0, unfinished);
    } finally {
      lock.unlock();
    }
  }
}
