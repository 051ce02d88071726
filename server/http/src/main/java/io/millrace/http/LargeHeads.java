package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;

/// Bounds the memory of large request heads, which anybody can send. A connection keeps the buffers
/// of its largest head until it ends. Beyond the limit, those that have waited longest for their
/// clients are closed.
final class LargeHeads {
  /// Every connection may have this much.
  static final int FREE_BYTES = 8 << 10;

  private static final int MIN_HEADS = 4;

  private final Clock clock;
  private final WebWatcher watcher;
  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<PeerSocket, Long> sizes = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long totalBytes;

  /// A head takes about four times its size while it is parsed.
  LargeHeads(Clock clock, HttpLimits limits, WebWatcher watcher) {
    this.clock = clock;
    this.watcher = watcher;
    this.maxBytes =
        Math.max(limits.memoryBytes() / 4, (long) MIN_HEADS * HttpLimits.MAX_HEAD_BYTES);
  }

  /// Notes that a head has reached this size. Returns false if there is no room for it.
  boolean tryGrow(PeerSocket socket, long bytes) {
    lock.lock();
    try {
      long more = bytes - FREE_BYTES - sizes.getOrDefault(socket, 0L);
      while (more > 0 && totalBytes + more > maxBytes) {
        long now = clock.nanos();
        PeerSocket longest =
            sizes.keySet().stream()
                .filter(each -> each.waitedNanos(now) >= 0)
                .max(Comparator.comparingLong(each -> each.waitedNanos(now)))
                .orElse(null);
        if (longest == null) {
          return false;
        }
        watcher.noteEviction();
        longest.close();
        remove(longest);
      }
      if (more > 0) {
        sizes.merge(socket, more, Long::sum);
        totalBytes += more;
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  void remove(PeerSocket socket) {
    lock.lock();
    try {
      totalBytes -= Objects.requireNonNullElse(sizes.remove(socket), 0L);
    } finally {
      lock.unlock();
    }
  }
}
