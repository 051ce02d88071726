package io.millrace.broker.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The kind of resource that an access rule applies to.
public enum ResourceType {
  UNKNOWN(0),
  ANY(1),
  TOPIC(2),
  GROUP(3),
  CLUSTER(4),
  TRANSACTIONAL_ID(5),
  DELEGATION_TOKEN(6),
  USER(7);

  /// The name of the only resource of type [#CLUSTER].
  public static final String CLUSTER_NAME = "kafka-cluster";

  private final byte id;

  ResourceType(int id) {
    this.id = (byte) id;
  }

  /// The number that the protocol has for it.
  public byte id() {
    return id;
  }

  /// The type with that number; empty if it is of a later version.
  public static Optional<ResourceType> forId(byte id) {
    return Stream.of(values()).filter(type -> type.id == id).findFirst();
  }

  /// A resource of this type, for people.
  String describe(String name) {
    return this == CLUSTER
        ? "the cluster"
        : name().toLowerCase(Locale.ROOT).replace('_', ' ') + " '" + name + "'";
  }
}
