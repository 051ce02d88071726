package io.millrace.test;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The faults planned for the next requests, by API.
final class Faults {
  /// A fault that replaces or precedes the handling of a request.
  sealed interface Fault {
    /// The request is rejected with this error.
    record Refusal(ErrorCode error) implements Fault {}

    /// The request is handled after this delay.
    record Delay(Duration time) implements Fault {}

    /// The connection is closed, and the request is not handled.
    record Disconnect() implements Fault {}

    /// The request is handled, but the connection is closed instead of sending the response.
    record LostResponse() implements Fault {}
  }

  /// A fault that a request has taken.
  ///
  /// @param end when its delay is over, if it has one
  /// @param round the number of earlier calls of [#clear]
  record Taken(Fault fault, Deadline end, int round) {}

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<ApiKey, ArrayDeque<Fault>> pending = new EnumMap<>(ApiKey.class);

  private final Condition cleared = lock.newCondition();

  /// Counts the calls of [#clear].
  @GuardedBy("lock")
  private int round;

  /// Whether the next member to send a heartbeat must rejoin.
  @GuardedBy("lock")
  private boolean isRebalancing;

  void add(ApiKey api, Fault fault, int times) {
    if (times < 1) {
      throw new IllegalArgumentException(
          "a fault must happen at least once, not " + times + " times");
    }
    lock.lock();
    try {
      ArrayDeque<Fault> queue = pending.computeIfAbsent(api, key -> new ArrayDeque<>());
      for (int i = 0; i < times; i++) {
        queue.addLast(fault);
      }
    } finally {
      lock.unlock();
    }
  }

  void rebalance() {
    lock.lock();
    try {
      isRebalancing = true;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the fault for an incoming request; null if there is none. A delay begins before [#left]
  /// shows that, because a test may then advance the clock to end it.
  @Nullable Taken take(ApiKey api, Clock clock) {
    lock.lock();
    try {
      Fault fault = next(api);
      Duration delay = fault instanceof Fault.Delay(var time) ? time : Duration.ZERO;
      return fault == null ? null : new Taken(fault, clock.deadlineIn(delay), round);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Fault next(ApiKey api) {
    if (isRebalancing && api == ApiKey.HEARTBEAT) {
      isRebalancing = false;
      return new Fault.Refusal(ErrorCode.REBALANCE_IN_PROGRESS);
    }
    if (isRebalancing
        && (api == ApiKey.CONSUMER_GROUP_HEARTBEAT
            || api == ApiKey.SHARE_GROUP_HEARTBEAT
            || api == ApiKey.STREAMS_GROUP_HEARTBEAT)) {
      isRebalancing = false;
      return new Fault.Refusal(ErrorCode.FENCED_MEMBER_EPOCH);
    }
    ArrayDeque<Fault> queue = pending.get(api);
    return queue == null ? null : queue.pollFirst();
  }

  /// Returns the number of pending faults.
  int left() {
    lock.lock();
    try {
      return pending.values().stream().mapToInt(ArrayDeque::size).sum() + (isRebalancing ? 1 : 0);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until a delay is over or until the faults are cleared, because a stopping broker waits
  /// for its requests in progress.
  void await(Clock clock, Taken taken) throws InterruptedException {
    lock.lock();
    try {
      while (round == taken.round && !clock.isPast(taken.end)) {
        clock.await(lock, cleared, taken.end);
      }
    } finally {
      lock.unlock();
    }
  }

  void clear() {
    lock.lock();
    try {
      round++;
      cleared.signalAll();
      pending.clear();
      isRebalancing = false;
    } finally {
      lock.unlock();
    }
  }
}
