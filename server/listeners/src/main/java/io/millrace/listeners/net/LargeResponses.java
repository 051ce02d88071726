package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Net;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap of large responses that wait for their clients. A small request can have one,
/// such as Metadata for all topics.
///
/// Beyond the limit, clients that have stalled or take very long lose their connections, the oldest
/// first. Those that read go on, or else a crowd on a slow link would keep displacing each other.
/// At twice the limit, the new response is dropped with its connection.
final class LargeResponses {
  static final int MIN_BYTES = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(LargeResponses.class);

  private static final Duration STALL = Duration.ofSeconds(2);
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private volatile long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Net.Connection, Waiting> waiting = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long totalBytes;

  private record Waiting(long bytes, Progress progress, long sinceNanos) {
    boolean isSlow(long now) {
      return progress.isStalled(now, STALL.toNanos()) || now - sinceNanos > MAX_AGE.toNanos();
    }
  }

  LargeResponses(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void setLimit(long bytes) {
    maxBytes = bytes;
  }

  /// Closes `socket` if there is no room.
  void add(Net.Connection socket, long bytes, Progress progress, long now) {
    List<Net.Connection> slow;
    boolean hasRoom;
    lock.lock();
    try {
      slow = removeSlow(bytes, now);
      hasRoom = waiting.isEmpty() || totalBytes + bytes <= 2 * maxBytes;
      if (hasRoom) {
        watch(socket, bytes, progress, now);
      }
    } finally {
      lock.unlock();
    }
    closeAll(slow);
    if (!hasRoom) {
      close(socket, "there is no room for another");
    }
  }

  /// Counts a response that has been given its memory elsewhere. See [#closeSlow].
  void watch(Net.Connection socket, long bytes, Progress progress, long now) {
    lock.lock();
    try {
      waiting.put(socket, new Waiting(bytes, progress, now));
      totalBytes += bytes;
    } finally {
      lock.unlock();
    }
  }

  /// Closes the connections of slow clients while the limit is exceeded.
  void closeSlow(long now) {
    List<Net.Connection> slow;
    lock.lock();
    try {
      slow = removeSlow(0, now);
    } finally {
      lock.unlock();
    }
    closeAll(slow);
  }

  @GuardedBy("lock")
  private List<Net.Connection> removeSlow(long neededBytes, long now) {
    List<Net.Connection> slow = new ArrayList<>();
    var others = waiting.entrySet().iterator();
    while (others.hasNext() && totalBytes + neededBytes > maxBytes) {
      var other = others.next();
      if (other.getValue().isSlow(now)) {
        slow.add(other.getKey());
        totalBytes -= other.getValue().bytes;
        others.remove();
      }
    }
    return slow;
  }

  private void closeAll(List<Net.Connection> slow) {
    slow.forEach(each -> close(each, "it is slow to read its own"));
  }

  void remove(Net.Connection socket) {
    lock.lock();
    try {
      Waiting sent = waiting.remove(socket);
      totalBytes -= sent == null ? 0 : sent.bytes;
    } finally {
      lock.unlock();
    }
  }

  private void close(Net.Connection socket, String reason) {
    LOG.info(
        "Closed the connection from {}: unread responses exceed {} bytes (--heap, or share.state.max.bytes for queues), and {}",
        socket.remote(),
        maxBytes,
        reason);
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("Closing the connection from {}: {}", socket.remote(), e.toString());
    }
  }
}
