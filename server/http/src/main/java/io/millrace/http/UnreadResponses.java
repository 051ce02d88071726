package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/// Bounds the heap of large responses that wait for their clients. They are built already, so one
/// that finds no room can wait only for a moment.
final class UnreadResponses {

  private static final int SMALL_BYTES = 64 << 10;

  /// A blocked write continues only when much of the socket's buffer is free, which may be
  /// megabytes. So a client that reads steadily can show no progress for seconds.
  private static final Duration STALL = Duration.ofSeconds(10);

  private final Clock clock;
  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  /// The oldest first.
  @GuardedBy("lock")
  private final Map<PeerSocket, Integer> sizes = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long usedBytes;

  UnreadResponses(Clock clock, long maxBytes) {
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  /// Counts a response until [#remove], and closes stalled connections to make room for it.
  ///
  /// @param mayRefuse false if the request has had an effect, of which its client has to learn
  void add(PeerSocket socket, int bytes, boolean mayRefuse) throws InterruptedException {
    if (bytes <= SMALL_BYTES || tryAdd(socket, bytes, false)) {
      return;
    }
    // After a pause of this process all clients look stalled, until their tasks have run.
    List<PeerSocket> suspects = stalled();
    clock.sleep(Allowances.STALL_CHECK);
    for (PeerSocket other : stalled().stream().filter(suspects::contains).toList()) {
      if (tryAdd(socket, bytes, false)) {
        return;
      }
      Allowances.evict(other);
      remove(other);
    }
    if (!tryAdd(socket, bytes, !mayRefuse)) {
      throw HttpError.temporary(
              HttpReply.UNAVAILABLE,
              "Other clients have yet to read the %d bytes that this node has for responses."
                  .formatted(maxBytes))
          .at(Limit.BODY_MEMORY);
    }
  }

  private boolean tryAdd(PeerSocket socket, int bytes, boolean mayExceed) {
    lock.lock();
    try {
      if (!mayExceed && usedBytes > 0 && usedBytes + bytes > maxBytes) {
        return false;
      }
      sizes.put(socket, bytes);
      usedBytes += bytes;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private List<PeerSocket> stalled() {
    lock.lock();
    try {
      return sizes.keySet().stream().filter(each -> each.isStalledFor(STALL)).toList();
    } finally {
      lock.unlock();
    }
  }

  void remove(PeerSocket socket) {
    lock.lock();
    try {
      Integer bytes = sizes.remove(socket);
      usedBytes -= bytes == null ? 0 : bytes;
    } finally {
      lock.unlock();
    }
  }
}
