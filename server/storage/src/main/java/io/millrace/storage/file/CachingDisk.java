package io.millrace.storage.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The disk of a log directory, whose segment files are managed by [OpenFiles]. It tracks renames
/// and deletions, so that an evicted file is reopened under its current name and is never mistaken
/// for a later file of the same name. A file that is deleted while evicted can no longer be read.
public final class CachingDisk extends ForwardingDisk {
  private final OpenFiles cache;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition settled = lock.newCondition();

  @GuardedBy("lock")
  private final TreeMap<Path, List<CachedFile>> byPath = new TreeMap<>();

  /// The paths that are being renamed, replaced or deleted.
  @GuardedBy("lock")
  private final List<Path> changing = new ArrayList<>();

  public CachingDisk(Disk disk, OpenFiles cache) {
    super(disk);
    this.cache = cache;
  }

  /// Only segment files are cached: other files are short-lived or few.
  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    File file = super.open(path, mode);
    if (!LogNames.isSegment(String.valueOf(path.getFileName()))) {
      return file;
    }
    CachedFile cached = new CachedFile(this, cache, path, mode, file);
    lock.lock();
    try {
      register(cached, path);
    } finally {
      lock.unlock();
    }
    cached.publish();
    return cached;
  }

  @GuardedBy("lock")
  private void register(CachedFile file, Path path) {
    file.path = path;
    byPath.computeIfAbsent(path, _ -> new ArrayList<>(1)).add(file);
  }

  /// Reopens an evicted file. No lock is held during the disk call, which may hang, so the name is
  /// checked afterwards.
  File reopen(CachedFile cached, OpenMode mode) throws IOException {
    while (true) {
      Path path = settledPath(cached);
      File file;
      try {
        file = super.open(path, mode);
      } catch (NoSuchFileException e) {
        if (path.equals(settledPath(cached))) {
          throw e;
        }
        continue;
      }
      boolean isSame = false;
      try {
        isSame = path.equals(settledPath(cached));
      } finally {
        if (!isSame) {
          file.close();
        }
      }
      if (isSame) {
        return file;
      }
    }
  }

  private Path settledPath(CachedFile cached) throws NoSuchFileException {
    lock.lock();
    try {
      Path path = cached.path;
      while (path != null && changing.stream().anyMatch(path::startsWith)) {
        settled.awaitUninterruptibly();
        path = cached.path;
      }
      if (path == null) {
        throw new NoSuchFileException("a segment that was deleted while it was being read");
      }
      return path;
    } finally {
      lock.unlock();
    }
  }

  void forget(CachedFile file) {
    lock.lock();
    try {
      Path path = file.path;
      List<CachedFile> files = path == null ? null : byPath.get(path);
      if (files != null && files.remove(file) && files.isEmpty()) {
        byPath.remove(path);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    change(List.of(from, to), () -> super.rename(from, to), () -> move(from, to));
  }

  @Override
  public void delete(Path path) throws IOException {
    change(List.of(path), () -> super.delete(path), () -> unname(path));
  }

  private void change(List<Path> paths, Helpers.Job onDisk, Runnable inTable) throws IOException {
    lock.lock();
    try {
      changing.addAll(paths);
    } finally {
      lock.unlock();
    }
    try {
      onDisk.run();
      inTable.run();
    } finally {
      lock.lock();
      try {
        paths.forEach(changing::remove);
        settled.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private void unname(Path path) {
    lock.lock();
    try {
      List<CachedFile> files = byPath.remove(path);
      if (files != null) {
        files.forEach(file -> file.path = null);
      }
    } finally {
      lock.unlock();
    }
  }

  /// `from` may be a directory.
  private void move(Path from, Path to) {
    lock.lock();
    try {
      unname(to);
      // '0' follows the separator, so this range has everything below `from`.
      Path end = from.resolveSibling(from.getFileName() + "0");
      for (Path path : List.copyOf(byPath.subMap(from, end).keySet())) {
        if (path.startsWith(from)) {
          Path moved = to.resolve(from.relativize(path));
          Objects.requireNonNull(byPath.remove(path)).forEach(file -> register(file, moved));
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
