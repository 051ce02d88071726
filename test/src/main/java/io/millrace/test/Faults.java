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
    /// It is refused with this error.
    record Refusal(ErrorCode error) implements Fault {}

    /// It is handled after this time.
    record Delay(Duration time) implements Fault {}

    /// The connection is closed, and the request is not handled.
    record Disconnect() implements Fault {}

    /// It is handled, and the connection is closed in place of an answer.
    record LostAnswer() implements Fault {}
  }

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<ApiKey, ArrayDeque<Fault>> pending = new EnumMap<>(ApiKey.class);

  private final Condition cleared = lock.newCondition();

  /// Counts the calls of [#clear].
  @GuardedBy("lock")
  private int round;

  /// Whether the next member that is heard of has to rejoin.
  @GuardedBy("lock")
  private boolean isRebalancing;

  void add(ApiKey api, Fault fault, int times) {
    if (times < 1) {
      throw new IllegalArgumentException("a fault happens once or more, not " + times + " times");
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

  /// The fault for a request that has come; null if it has none.
  @Nullable Fault next(ApiKey api) {
    lock.lock();
    try {
      if (isRebalancing && api == ApiKey.HEARTBEAT) {
        isRebalancing = false;
        return new Fault.Refusal(ErrorCode.REBALANCE_IN_PROGRESS);
      }
      if (isRebalancing && api == ApiKey.CONSUMER_GROUP_HEARTBEAT) {
        isRebalancing = false;
        return new Fault.Refusal(ErrorCode.FENCED_MEMBER_EPOCH);
      }
      ArrayDeque<Fault> queue = pending.get(api);
      return queue == null ? null : queue.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  /// How many have not happened yet.
  int left() {
    lock.lock();
    try {
      return pending.values().stream().mapToInt(ArrayDeque::size).sum() + (isRebalancing ? 1 : 0);
    } finally {
      lock.unlock();
    }
  }

  /// Changes when nothing is to go wrong any more.
  int round() {
    lock.lock();
    try {
      return round;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until a time, or until nothing is to go wrong any more: a broker that ends waits for the
  /// requests that it has.
  ///
  /// @param begun the round before the fault was taken, which may be over by now
  void await(Clock clock, Deadline deadline, int begun) throws InterruptedException {
    lock.lock();
    try {
      while (round == begun && !clock.isPast(deadline)) {
        clock.await(lock, cleared, deadline);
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
