package io.millrace.client.internal.queue;

import io.millrace.client.cluster.Node;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a member fetches and holds at one broker. Guarded by the lock of [Dispatcher].
final class Lane {
  final RecordLocks locks;
  Node node;

  /// The assigned partitions that the broker leads.
  SortedSet<QueuePartition> assigned = new TreeSet<>();

  /// When partitions are fetched again after an error.
  final SortedMap<QueuePartition, Deadline> resting = new TreeMap<>();

  /// The records that the request in flight may acquire.
  int reserved;

  /// When the reservation stops keeping other brokers from being asked, because this one hangs.
  Deadline reservedUntil = Deadline.NEVER;

  /// Whether the last fetch got records.
  boolean isFlowing;

  /// The earliest time for a fetch after one without records.
  Deadline nextPoll;

  /// The end of a backoff or of throttling.
  Deadline notBefore;

  Lane(Node node, Clock clock, Workload workload) {
    this.node = node;
    this.nextPoll = clock.deadlineIn(Duration.ZERO);
    this.notBefore = nextPoll;
    this.locks = new RecordLocks(clock, workload);
  }
}
