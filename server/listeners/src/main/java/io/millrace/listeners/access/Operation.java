package io.millrace.listeners.access;

import java.util.EnumSet;
import java.util.Set;

/// An operation that an ACL allows or denies.
public enum Operation {
  UNKNOWN(0),
  ANY(1),
  ALL(2),
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),
  CREATE_TOKENS(13),
  DESCRIBE_TOKENS(14),
  TWO_PHASE_COMMIT(15);

  private final byte id;

  Operation(int id) {
    this.id = (byte) id;
  }

  /// Its code in the protocol.
  public byte id() {
    return id;
  }

  /// The operations that imply this one: a user who may read a topic may also describe it.
  Set<Operation> includedIn() {
    return switch (this) {
      case DESCRIBE -> EnumSet.of(READ, WRITE, DELETE, ALTER);
      case DESCRIBE_CONFIGS -> EnumSet.of(ALTER_CONFIGS);
      default -> EnumSet.noneOf(Operation.class);
    };
  }

  /// Its bit in the authorized operations of a response (KIP-430).
  public int bit() {
    return 1 << id;
  }
}
