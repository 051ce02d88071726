package io.millrace.metadata.controller.partition;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;

/// A change of a partition's replicas that the balancer plans.
///
/// @param from the replicas that the plan is based on
/// @param to the new replicas, the preferred leader first
/// @param bytes the size of one replica; 0 if it is small or unknown
/// @param directories where new replicas have room, for the brokers on which that matters
public record Move(
    TopicPartition partition,
    List<Integer> from,
    List<Integer> to,
    Goal goal,
    long bytes,
    Map<Integer, Uuid> directories) {
  /// What the balancer works for, most urgent first.
  public enum Goal {
    DRAIN("its broker is draining"),
    RESTORE("its broker stays down"),
    RACKS("replicas share a rack"),
    DISK("a disk is too full"),
    COUNTS("brokers differ in replicas"),
    LEADERS("brokers differ in leaders");

    private final String reason;

    Goal(String reason) {
      this.reason = reason;
    }

    public String reason() {
      return reason;
    }
  }

  /// The brokers that get a replica.
  public List<Integer> adding() {
    return to.stream().filter(broker -> !from.contains(broker)).toList();
  }
}
