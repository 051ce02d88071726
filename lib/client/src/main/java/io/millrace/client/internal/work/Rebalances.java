package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.work.PartitionsHandler;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Logs assignment changes and calls the application's rebalance callbacks, one at a time unless
/// one is abandoned after `handOver`. Each method throws [ClientException.Closed] if the callback
/// throws.
final class Rebalances {
  /// A `handOver` of zero means not to wait for handlers. Callbacks still need time to run.
  private static final Duration MIN_LIMIT = Duration.ofSeconds(1);

  private static final Duration STOP_CHECK = Duration.ofMillis(100);

  private final RebalanceHandlers handlers;
  private final HandlerCalls calls;
  private final Host host;
  private final Events events;
  private final Duration limit;
  private final StopSignal stop;
  private final ReentrantLock lock = new ReentrantLock();

  /// The partitions whose `onAssigned` was abandoned. They get no other callback, which would save
  /// state that was never loaded.
  @GuardedBy("lock")
  private final Set<TopicPartition> unannounced = new TreeSet<>();

  /// @param stop given when the subscription is closed
  Rebalances(
      RebalanceHandlers handlers,
      HandlerCalls calls,
      Cluster cluster,
      Duration handOver,
      StopSignal stop) {
    this.handlers = handlers;
    this.calls = calls;
    this.host = cluster.host();
    this.events = cluster.observation().events();
    this.limit = handOver.compareTo(MIN_LIMIT) < 0 ? MIN_LIMIT : handOver;
    this.stop = stop;
  }

  /// Registers and announces partitions under one lock, so that their revocation cannot be
  /// announced first.
  List<AssignedPartition> assign(Supplier<List<AssignedPartition>> hold) {
    lock.lock();
    try {
      List<AssignedPartition> given = hold.get();
      tell(Kind.PARTITIONS_ASSIGNED, "assigned ", "onAssigned", handlers.assigned(), given);
      return given;
    } finally {
      lock.unlock();
    }
  }

  void revoked(List<AssignedPartition> taken) {
    tell(Kind.PARTITIONS_REVOKED, "revoked ", "onRevoked", handlers.revoked(), taken);
  }

  void lost(List<AssignedPartition> taken) {
    String text =
        "this member is out of the group, and others may handle the uncommitted records of ";
    tell(Kind.PARTITIONS_LOST, text, "onLost", handlers.lost(), taken);
  }

  /// Waits until the running callback has returned or is abandoned.
  void awaitCallback() {
    lock.lock();
    try {
      // Callbacks are awaited under the lock.
    } finally {
      lock.unlock();
    }
  }

  private void tell(
      Kind kind,
      String text,
      String name,
      PartitionsHandler handler,
      List<AssignedPartition> changed) {
    if (changed.isEmpty()) {
      return;
    }
    Set<TopicPartition> partitions = new TreeSet<>();
    changed.forEach(each -> partitions.add(each.partition));
    events.report(kind, calls.subject(), text + describe(partitions), null);
    if (handler.equals(PartitionsHandler.NONE)) {
      return;
    }
    lock.lock();
    try {
      partitions.removeAll(unannounced);
      if (!partitions.isEmpty()) {
        call(name, handler, partitions, kind == Kind.PARTITIONS_ASSIGNED);
      }
    } finally {
      lock.unlock();
    }
  }

  /// @param isAssignment if true, only closing abandons the callback, because no record may be
  ///   handled before it returns
  @GuardedBy("lock")
  private void call(
      String name,
      PartitionsHandler handler,
      Set<TopicPartition> partitions,
      boolean isAssignment) {
    AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
    Set<TopicPartition> argument = Collections.unmodifiableSet(partitions);
    Errand callback =
        new Errand(
            host, name, () -> thrown.set(calls.monitor().run(0, () -> handler.handle(argument))));
    if (!callback.await(host.clock().deadlineIn(limit))) {
      String text =
          "%s has not returned after %d ms (handOver) for %s. %s"
              .formatted(
                  name,
                  limit.toMillis(),
                  describe(partitions),
                  isAssignment
                      ? "Their records are not handled until it does"
                      : "They are released without waiting for it");
      events.report(Kind.CALLBACK_BLOCKED, calls.subject() + ", " + name, text, null);
      if (!isAssignment) {
        return;
      }
      while (!callback.await(host.clock().deadlineIn(STOP_CHECK))) {
        if (stop.isGiven()) {
          unannounced.addAll(partitions);
          return;
        }
      }
    }
    Throwable failure = thrown.get();
    if (failure != null) {
      throw new ClientException.Closed(name + " threw " + Failures.describe(failure), failure);
    }
  }

  private static String describe(Set<TopicPartition> partitions) {
    return partitions.size() <= 10
        ? partitions.toString()
        : partitions.size() + " partitions, such as " + partitions.iterator().next();
  }
}
