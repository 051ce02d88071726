package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap of large responses that wait for their clients. They are built already, so one
/// that finds no room cannot wait for it.
final class UnreadResponses {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadResponses.class);

  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  /// The oldest first.
  @GuardedBy("lock")
  private final Map<PeerSocket, Integer> sizes = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long usedBytes;

  UnreadResponses(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Counts a response until [#remove], and closes stalled connections to make room for it.
  ///
  /// @param mayRefuse false if the request has had an effect, of which its client has to learn
  void add(PeerSocket socket, int bytes, boolean mayRefuse) {
    lock.lock();
    try {
      for (PeerSocket other : fits(bytes) ? List.<PeerSocket>of() : List.copyOf(sizes.keySet())) {
        if (!fits(bytes) && other.isStalled()) {
          LOG.info(
              "Closed the HTTP connection from {}: it does not read its response, whose memory others need",
              other.remote());
          other.close();
          remove(other);
        }
      }
      if (mayRefuse && !fits(bytes)) {
        throw HttpError.temporary(
                HttpReply.UNAVAILABLE,
                "Other clients have yet to read the %d bytes that this node has for responses."
                    .formatted(maxBytes))
            .at(Limit.BODY_MEMORY);
      }
      sizes.put(socket, bytes);
      usedBytes += bytes;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean fits(int bytes) {
    return usedBytes == 0 || usedBytes + bytes <= maxBytes;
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
