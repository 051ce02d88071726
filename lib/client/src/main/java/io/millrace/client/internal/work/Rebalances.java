package io.millrace.client.internal.work;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.work.PartitionsHandler;
import io.millrace.protocol.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Logs assignment changes and calls the application's rebalance callbacks, one at a time. Each
/// method throws [ClientException.Closed] if the callback throws.
final class Rebalances {
  private final RebalanceHandlers handlers;
  private final HandlerCalls calls;
  private final Events events;
  private final ReentrantLock lock = new ReentrantLock();

  Rebalances(RebalanceHandlers handlers, HandlerCalls calls, Events events) {
    this.handlers = handlers;
    this.calls = calls;
    this.events = events;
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
    Throwable failure;
    lock.lock();
    try {
      failure = calls.run(0, () -> handler.handle(Collections.unmodifiableSet(partitions)));
    } finally {
      lock.unlock();
    }
    if (failure != null) {
      throw new ClientException.Closed(name + " threw " + failure, failure);
    }
  }

  private static String describe(Set<TopicPartition> partitions) {
    return partitions.size() <= 10
        ? partitions.toString()
        : partitions.size() + " partitions, such as " + partitions.iterator().next();
  }
}
