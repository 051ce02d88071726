package io.millrace.coordinator.group.assignor;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Divides partitions among the members of a group. An assignor is a pure function: equal inputs
/// have equal outputs. Every partition of a topic that has subscribers is assigned to exactly one
/// of them.
public sealed interface Assignor permits RangeAssignor, UniformAssignor {
  /// All assignors.
  List<Assignor> ALL = List.of(new UniformAssignor(), new RangeAssignor());

  /// The package of Kafka's assignors: settings may name an assignor by its class in Kafka.
  String KAFKA_PACKAGE = "org.apache.kafka.coordinator.group.assignor.";

  /// The assignor that a setting names by its short name or by the name of Kafka's class.
  static Optional<Assignor> find(String name) {
    return ALL.stream()
        .filter(
            each ->
                name.equals(each.name())
                    || name.equals(KAFKA_PACKAGE + each.getClass().getSimpleName()))
        .findFirst();
  }

  /// The name by which clients select this assignor.
  String name();

  /// Returns the assignment of each member, including members that get no partitions.
  SortedMap<String, Assignment> assign(Subscribers group);
}
