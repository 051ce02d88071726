package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Handles requests that take much of the heap one at a time.
///
/// Decoded, a request may take thirty times its size, and its response as much again. Still, nearly
/// all requests are small: record batches stay outside the heap. The few large ones wait for each
/// other, so that together they cannot use up the heap. Those of other nodes have a second
/// instance.
///
/// A turn includes the sending of the response, but a slow client makes the others wait for
/// [#SENDING] at most.
final class LargeRequests {
  /// The heap that any request may take without a turn: some twenty thousand names.
  static final long SMALL_BYTES = 1 << 20;

  /// How long a request waits for others. Requests between brokers may wait for each other.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /// How long most clients take to accept a response.
  static final Duration SENDING = Duration.ofSeconds(2);

  private static final int PART_OF_HEAP = 8;

  private final Clock clock;
  private final long maxBytes;
  private final @Nullable LargeRequests lists;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private @Nullable Turn current;

  /// A turn of one request.
  static final class Turn {
    private Deadline end = Deadline.NEVER;
  }

  /// `heapBytes`: the size of the process's heap.
  LargeRequests(Clock clock, long heapBytes) {
    this(clock, heapBytes, new LargeRequests(clock, heapBytes, null));
  }

  private LargeRequests(Clock clock, long heapBytes, @Nullable LargeRequests lists) {
    this.lists = lists;
    this.clock = clock;
    this.maxBytes = Math.max(SMALL_BYTES, heapBytes / PART_OF_HEAP);
  }

  /// The heap that a single request may take, in bytes. Larger requests are invalid.
  long maxBytes() {
    return maxBytes;
  }

  /// The turns for an API. Lists of coordinators have their own, because they wait for commits.
  LargeRequests forApi(ApiKey api) {
    return lists != null && (api == ApiKey.LIST_GROUPS || api == ApiKey.LIST_TRANSACTIONS)
        ? lists
        : this;
  }

  /// Waits for a turn. Empty if none comes in time.
  Optional<Turn> begin() throws InterruptedException {
    Deadline deadline = clock.deadlineIn(PATIENCE);
    lock.lock();
    try {
      while (current != null && !clock.isPast(current.end)) {
        if (clock.isPast(deadline)) {
          return Optional.empty();
        }
        clock.await(lock, changed, deadline.earlier(current.end));
      }
      Turn turn = new Turn();
      current = turn;
      return Optional.of(turn);
    } finally {
      lock.unlock();
    }
  }

  /// Notes that the request was handled and its response is being sent.
  void handled(Turn turn) {
    lock.lock();
    try {
      turn.end = clock.deadlineIn(SENDING);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void end(Turn turn) {
    lock.lock();
    try {
      if (current == turn) { // else another request took over while the response was sent
        current = null;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }
}
