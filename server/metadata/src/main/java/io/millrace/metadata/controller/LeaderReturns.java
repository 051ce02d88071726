package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.BrokerMode;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;

/// Decides when a broker that has come back gets the partitions that prefer it as their leader.
/// That is soon, unless it keeps failing: each failure of a leader stalls its clients, so the delay
/// grows with the number of recent failures. Safe for use by several tasks.
final class LeaderReturns {
  /// The delay after a restart or a first failure.
  static final Duration FIRST_DELAY = Duration.ofSeconds(2);

  /// The delay after a second failure. Each further one multiplies it by [#GROWTH].
  static final Duration SECOND_DELAY = Duration.ofSeconds(30);

  private static final int GROWTH = 4;
  private static final int MAX_FAILURES = 5;

  /// A broker's failures are forgotten when it has served for this long.
  static final Duration PROBATION = Duration.ofMinutes(10);

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Integer, Stay> stays = new TreeMap<>();

  @GuardedBy("lock")
  private final Map<Integer, Integer> failures = new TreeMap<>();

  /// The time since a broker became active.
  ///
  /// @param isSettled whether it has had all its partitions back
  private record Stay(long brokerEpoch, long sinceNanos, boolean isSettled) {}

  /// Notes that a broker has died or gone silent, instead of stopping in order.
  void noteFailure(int broker) {
    lock.lock();
    try {
      stays.remove(broker);
      failures.merge(broker, 1, (count, one) -> Math.min(MAX_FAILURES, count + one));
    } finally {
      lock.unlock();
    }
  }

  /// Returns the brokers whose delay is over and that may still lack partitions. Called about every
  /// second. To a new controller, all brokers have just come back.
  Set<Integer> due(ClusterImage image, long nowNanos) {
    Set<Integer> due = new TreeSet<>();
    lock.lock();
    try {
      failures.keySet().retainAll(image.brokers().keySet());
      stays.keySet().removeIf(id -> image.broker(id).filter(Broker::isActive).isEmpty());
      for (Broker broker : image.brokers().values()) {
        if (broker.isActive() && isDue(broker, nowNanos)) {
          due.add(broker.id());
        }
      }
    } finally {
      lock.unlock();
    }
    return due;
  }

  @GuardedBy("lock")
  private boolean isDue(Broker broker, long nowNanos) {
    Stay stay = stays.get(broker.id());
    // The end of a maintenance is a return too.
    if (stay == null
        || stay.brokerEpoch() != broker.epoch()
        || broker.mode() != BrokerMode.NORMAL) {
      stay = new Stay(broker.epoch(), nowNanos, false);
      stays.put(broker.id(), stay);
    }
    long servedNanos = nowNanos - stay.sinceNanos();
    if (servedNanos >= PROBATION.toNanos()) {
      failures.remove(broker.id());
    }
    return !stay.isSettled()
        && servedNanos >= delay(failures.getOrDefault(broker.id(), 0)).toNanos();
  }

  private static Duration delay(int failures) {
    return failures < 2
        ? FIRST_DELAY
        : SECOND_DELAY.multipliedBy(Math.powExact(GROWTH, failures - 2));
  }

  /// Notes which of the due brokers lead all partitions that prefer them. What they lose afterwards
  /// without leaving the cluster returns with the periodic check.
  void settle(ClusterImage image, Set<Integer> due) {
    Set<Integer> settled = new TreeSet<>(due);
    for (Topic topic : image.topics().all()) {
      for (Partition partition : topic.partitions().values()) {
        if (partition.leader() != partition.replicas().getFirst()) {
          settled.remove(partition.replicas().getFirst());
        }
      }
    }
    lock.lock();
    try {
      for (int id : settled) {
        stays.computeIfPresent(
            id, (_, stay) -> new Stay(stay.brokerEpoch(), stay.sinceNanos(), true));
      }
    } finally {
      lock.unlock();
    }
  }
}
