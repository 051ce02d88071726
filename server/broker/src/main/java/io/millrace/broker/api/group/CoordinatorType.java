package io.millrace.broker.api.group;

import java.util.Optional;
import java.util.stream.Stream;

/// The key types of FindCoordinator.
public enum CoordinatorType {
  GROUP(0),
  TRANSACTION(1),
  SHARE(2);

  private final int id;

  CoordinatorType(int id) {
    this.id = id;
  }

  boolean hasId(byte other) {
    return id == other;
  }

  static Optional<CoordinatorType> forId(byte id) {
    return Stream.of(values()).filter(type -> type.hasId(id)).findFirst();
  }
}
