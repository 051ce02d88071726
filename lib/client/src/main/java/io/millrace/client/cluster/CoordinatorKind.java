package io.millrace.client.cluster;

/// The kind of a coordinator: for groups or for transactions.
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
