package io.millrace.client.cluster;

/// The coordinator type: group or transaction.
public enum CoordinatorKind {
  GROUP(0),
  TRANSACTION(1);

  private final byte id;

  CoordinatorKind(int id) {
    this.id = (byte) id;
  }

  byte id() {
    return id;
  }
}
