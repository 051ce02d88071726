package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the requests of a server share: memory for bodies, the request rate, and the places for
/// long-lived responses.
final class Allowances {
  /// How long a body waits for memory.
  private static final Duration MEMORY_WAIT = Duration.ofSeconds(5);

  static final Duration STALL_CHECK = Duration.ofMillis(200);
  private static final Logger LOG = LoggerFactory.getLogger(Allowances.class);

  private final Clock clock;
  private final HttpLimits limits;
  private final RateLimit rate;
  private final Semaphore streams;
  private final UnreadResponses responses;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition freed = lock.newCondition();

  @GuardedBy("lock")
  private long usedBytes;

  /// What the bodies hold that have waited for more since the last release.
  @GuardedBy("lock")
  private long waitingBytes;

  @GuardedBy("lock")
  private long releases;

  /// The connections whose bodies are not small.
  @GuardedBy("lock")
  private final Set<PeerSocket> holders = new LinkedHashSet<>();

  Allowances(Clock clock, HttpLimits limits) {
    this.clock = clock;
    this.limits = limits;
    this.rate = new RateLimit(clock, limits.requestsPerSecond(), Duration.ofSeconds(1));
    this.streams = new Semaphore(maxStreams());
    this.responses = new UnreadResponses(clock, 4 * limits.memoryBytes());
  }

  UnreadResponses responses() {
    return responses;
  }

  private int maxStreams() {
    return Math.max(1, limits.maxConnections() / 2);
  }

  HttpLimits limits() {
    return limits;
  }

  void countRequest(String address) {
    if (!rate.tryAcquire(address)) {
      throw HttpError.temporary(
              HttpReply.TOO_MANY_REQUESTS,
              "%s sends more than %d requests a second (http.max.request.rate)."
                  .formatted(address, limits.requestsPerSecond()))
          .at(Limit.REQUEST_RATE);
    }
  }

  void openStream() {
    if (!streams.tryAcquire()) {
      throw HttpError.temporary(
              HttpReply.UNAVAILABLE,
              "This node has %d streaming responses, half of http.max.connections."
                  .formatted(maxStreams()))
          .at(Limit.STREAMS);
    }
  }

  void closeStream() {
    streams.release();
  }

  /// Small bodies never wait. Those of all connections together add half to the limit at most.
  boolean isSmall(long bytes) {
    return bytes <= limits.memoryBytes() / 2 / limits.maxConnections();
  }

  /// Sets whether a connection is closed if it stalls while another waits for memory.
  void setHolder(PeerSocket socket, boolean isHolder) {
    lock.lock();
    try {
      var _ = isHolder ? holders.add(socket) : holders.remove(socket);
    } finally {
      lock.unlock();
    }
  }

  /// Takes more memory for a body. One that is small or alone gets it whatever the limit.
  ///
  /// @param held what the body has taken so far
  void take(long bytes, long held) throws InterruptedException {
    lock.lock();
    try {
      Deadline deadline = clock.deadlineIn(MEMORY_WAIT);
      while (!isSmall(held + bytes)
          && usedBytes > held
          && usedBytes + bytes > limits.memoryBytes()) {
        // If all bodies wait, one has to give up.
        if (waitingBytes + held == usedBytes || !awaitRelease(held, deadline)) {
          throw HttpError.temporary(
                  HttpReply.UNAVAILABLE,
                  "Other requests hold the %d bytes that this node has for request bodies."
                      .formatted(limits.memoryBytes()))
              .at(Limit.BODY_MEMORY);
        }
      }
      usedBytes += bytes;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean awaitRelease(long held, Deadline deadline) throws InterruptedException {
    long before = releases;
    waitingBytes += held;
    try {
      // After a pause of this process all clients look stalled, until their tasks have run.
      List<PeerSocket> suspects = holders.stream().filter(PeerSocket::isStalled).toList();
      clock.await(lock, freed, deadline.earlier(clock.deadlineIn(STALL_CHECK)));
      for (PeerSocket each : suspects) {
        if (holders.contains(each) && each.isStalled()) {
          evict(each);
        }
      }
      return !clock.isPast(deadline);
    } finally {
      waitingBytes -= releases == before ? held : 0;
    }
  }

  static void evict(PeerSocket socket) {
    LOG.info(
        "Closed the HTTP connection from {}: it has stalled with memory that other requests wait for",
        socket.remote());
    socket.close();
  }

  void release(long bytes) {
    lock.lock();
    try {
      usedBytes -= bytes;
      waitingBytes = 0;
      releases++;
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
