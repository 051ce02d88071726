package io.millrace.client.produce;

/// The replicas that must have a record before it counts as sent.
public enum Acks {
  /// Nobody: records can be lost without a word, and receipts have no offset.
  NONE(0),
  /// The leader of the partition. What it has not passed on is lost with it.
  LEADER(1),
  /// All replicas that are in sync.
  ALL(-1);

  private final short id;

  Acks(int id) {
    this.id = (short) id;
  }

  public short id() {
    return id;
  }
}
