package io.millrace.storage.file;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A segment file that holds a descriptor only while [OpenFiles] allows it. Each operation pins the
/// descriptor, and reopens the file if it was evicted.
///
/// An fsync through a new descriptor also covers writes through an earlier one. Linux reports a
/// write-back error to the new descriptor, unless another one has seen it.
final class CachedFile implements Disk.File {
  private static final Logger LOG = LoggerFactory.getLogger(CachedFile.class);

  /// The value of [#pins] while there is no descriptor.
  private static final int EVICTED = -1;

  private final CachingDisk disk;
  private final OpenFiles cache;
  private final Disk.OpenMode reopenMode;
  private final AtomicInteger pins = new AtomicInteger(1);

  /// Held while reopening or closing the file.
  private final ReentrantLock lock = new ReentrantLock();

  /// Null while the file is evicted.
  private volatile Disk.@Nullable File file;

  private volatile boolean wasUsed;
  private volatile boolean isClosed;

  /// Null once the file is deleted or replaced. Changed by [CachingDisk], under its lock.
  volatile @Nullable Path path;

  /// Starts with one pin, which [#publish] releases.
  CachedFile(CachingDisk disk, OpenFiles cache, Path path, Disk.OpenMode mode, Disk.File file) {
    this.reopenMode = mode.creates() ? Disk.OpenMode.EXISTING : mode;
    this.disk = disk;
    this.cache = cache;
    this.path = path;
    this.file = file;
  }

  void publish() {
    cache.noteOpened(this);
    unpin();
  }

  /// Evicts the descriptor and returns it. Returns null if the file is in use, was used since the
  /// last call, or has no name to reopen it by.
  Disk.@Nullable File evictIfIdle() {
    if (wasUsed) {
      wasUsed = false;
      return null;
    }
    // Reopening holds the lock, so `file` cannot change here.
    if (path == null || !lock.tryLock()) {
      return null;
    }
    try {
      if (!pins.compareAndSet(0, EVICTED)) {
        return null;
      }
      Disk.File evicted = file;
      file = null;
      return evicted;
    } finally {
      lock.unlock();
    }
  }

  static void closeEvicted(Disk.File evicted) {
    try {
      evicted.close();
    } catch (IOException e) {
      // The next fsync of the file reports any write error.
      LOG.debug("closing {}", evicted, e);
    }
  }

  private Disk.File pin() throws IOException {
    while (true) {
      int count = pins.get();
      if (count == EVICTED) {
        if (reopenPinned()) {
          return Objects.requireNonNull(file);
        }
      } else if (pins.compareAndSet(count, count + 1)) {
        wasUsed = true;
        return Objects.requireNonNull(file);
      }
    }
  }

  /// Returns false if another task has opened the file meanwhile.
  private boolean reopenPinned() throws IOException {
    lock.lock();
    try {
      if (isClosed) {
        throw new ClosedChannelException();
      }
      if (pins.get() != EVICTED) {
        return false;
      }
      file = disk.reopen(this, reopenMode);
      pins.set(1);
      cache.noteOpened(this);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void unpin() {
    pins.decrementAndGet();
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    Disk.File open = pin();
    try {
      return open.read(target, position);
    } finally {
      unpin();
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    Disk.File open = pin();
    try {
      open.write(source, position);
    } finally {
      unpin();
    }
  }

  @Override
  public void write(List<ByteBuffer> sources, long position) throws IOException {
    Disk.File open = pin();
    try {
      open.write(sources, position);
    } finally {
      unpin();
    }
  }

  @Override
  public long size() throws IOException {
    Disk.File open = pin();
    try {
      return open.size();
    } finally {
      unpin();
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    Disk.File open = pin();
    try {
      open.truncate(size);
    } finally {
      unpin();
    }
  }

  @Override
  public void force() throws IOException {
    Disk.File open = pin();
    try {
      open.force();
    } finally {
      unpin();
    }
  }

  @Override
  public void lend(Disk.Borrower use) throws IOException {
    Disk.File open = pin();
    try {
      open.lend(use);
    } finally {
      unpin();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      isClosed = true;
      disk.forget(this);
      cache.noteClosed(this);
      Disk.File open = file;
      if (open != null) {
        open.close();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return String.valueOf(path);
  }
}
