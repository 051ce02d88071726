package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Net;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap of large responses that wait for their clients. A small request can have one,
/// such as Metadata for all topics. Beyond the limit, the client that has kept its response longest
/// loses its connection.
final class LargeResponses {
  static final int MIN_BYTES = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(LargeResponses.class);

  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LinkedHashMap<Net.Connection, Long> sizes = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long totalBytes;

  LargeResponses(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(Net.Connection socket, long bytes) {
    List<Net.Connection> slowest = new ArrayList<>();
    lock.lock();
    try {
      while (!sizes.isEmpty() && totalBytes + bytes > maxBytes) {
        slowest.add(sizes.firstEntry().getKey());
        remove(slowest.getLast());
      }
      sizes.put(socket, bytes);
      totalBytes += bytes;
    } finally {
      lock.unlock();
    }
    slowest.forEach(this::close);
  }

  void remove(Net.Connection socket) {
    lock.lock();
    try {
      totalBytes -= Objects.requireNonNullElse(sizes.remove(socket), 0L);
    } finally {
      lock.unlock();
    }
  }

  private void close(Net.Connection socket) {
    LOG.info(
        "Closed the connection from {}: unread responses exceed {} bytes (--heap), and its own is the oldest",
        socket.remote(),
        maxBytes);
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("Closing the connection from {}: {}", socket.remote(), e.toString());
    }
  }
}
