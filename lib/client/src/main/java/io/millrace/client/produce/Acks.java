package io.millrace.client.produce;

/// The replicas that must have a record before it is acknowledged (Kafka's `acks`).
public enum Acks {
  /// No acknowledgement: records can be lost silently, and receipts have no offset.
  NONE(0),
  /// Only the partition leader. If it fails, records that are not yet replicated are lost.
  LEADER(1),
  /// All in-sync replicas.
  ALL(-1);

  private final short id;

  Acks(int id) {
    this.id = (short) id;
  }

  public short id() {
    return id;
  }
}
