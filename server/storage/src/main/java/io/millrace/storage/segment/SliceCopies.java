package io.millrace.storage.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap of records from the object store that wait in responses. A slice of a download
/// would keep all of it, also after the cache has dropped it. So each response gets copies.
///
/// The first records of a response may use all of the limit, and further ones half. So many slow
/// readers get small responses, and none has to wait for a large one. While a reader waits, copies
/// that nobody has read for [#MAX_REST] are dropped, which ends their connections.
public final class SliceCopies {
  static final Duration MAX_REST = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(SliceCopies.class);
  private static final int MAX_WAITING = 10_000;

  private final Clock clock;
  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  /// Oldest first.
  @GuardedBy("lock")
  private final Set<Copy> copies = new LinkedHashSet<>();

  @GuardedBy("lock")
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  @GuardedBy("lock")
  private long usedBytes;

  public SliceCopies(Clock clock, long maxBytes) {
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  /// Whether another slice may be copied. If not, `onRoom` may be called when there is room.
  ///
  /// @param isFirst whether its response has no records yet
  public boolean hasRoom(boolean isFirst, Runnable onRoom) {
    lock.lock();
    try {
      if (isFirst && usedBytes >= maxBytes) {
        dropUnread();
      }
      boolean hasRoom = usedBytes < (isFirst ? maxBytes : maxBytes / 2);
      if (!hasRoom && isFirst && waiting.size() < MAX_WAITING) {
        waiting.add(onRoom);
      }
      return hasRoom;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void dropUnread() {
    long before = usedBytes;
    for (Iterator<Copy> all = copies.iterator(); all.hasNext() && usedBytes >= maxBytes; ) {
      Copy copy = all.next();
      if (clock.nanos() - copy.readNanos >= MAX_REST.toNanos()) {
        all.remove();
        usedBytes -= copy.drop();
      }
    }
    if (usedBytes < before) {
      LOG.info(
          "Dropped {} bytes from the object store that a client has not read for {} s, because others need the memory (--heap). That client has to connect again",
          before - usedBytes,
          MAX_REST.toSeconds());
    }
  }

  /// Returns a copy that counts until it is closed, and closes `slice`. A slice of a file is
  /// returned as it is.
  public LogSlice copy(LogSlice slice) throws IOException {
    if (slice.sizeInBytes() == 0 || !(slice.file() instanceof MemoryFile)) {
      return slice;
    }
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
    try (slice) {
      for (LogSlice.Range range : slice.ranges()) {
        slice.file().read(bytes.limit(bytes.position() + range.sizeInBytes()), range.position());
      }
    }
    Copy copy = new Copy(bytes.flip());
    lock.lock();
    try {
      copies.add(copy);
      usedBytes += slice.sizeInBytes();
    } finally {
      lock.unlock();
    }
    return slice.copiedTo(copy);
  }

  private final class Copy extends MemoryFile {
    volatile long readNanos = clock.nanos();

    Copy(ByteBuffer bytes) {
      super(bytes);
    }

    @Override
    public int read(ByteBuffer target, long position) {
      readNanos = clock.nanos();
      return super.read(target, position);
    }

    @Override
    public void close() {
      List<Runnable> woken = List.of();
      lock.lock();
      try {
        usedBytes -= copies.remove(this) ? drop() : 0;
        if (usedBytes < maxBytes && !waiting.isEmpty()) {
          woken = List.copyOf(waiting);
          waiting.clear();
        }
      } finally {
        lock.unlock();
      }
      woken.forEach(Runnable::run);
    }
  }
}
