package io.millrace.listeners.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The kind of resource that an ACL applies to.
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

  /// Its code in the protocol.
  public byte id() {
    return id;
  }

  /// Returns the type with this code; empty if it belongs to a newer protocol version.
  public static Optional<ResourceType> forId(byte id) {
    return Stream.of(values()).filter(type -> type.id == id).findFirst();
  }

  /// Describes a resource of this type for messages.
  String describe(String name) {
    return this == CLUSTER
        ? "the cluster"
        : name().toLowerCase(Locale.ROOT).replace('_', ' ') + " '" + name + "'";
  }
}
