package io.millrace.metadata;

/// A temporary restriction of an online log directory whose disk is low on space or hangs. Each
/// value includes the ones before it. The ordinals are stored and sent.
public enum Impairment {
  NONE,
  /// Produce requests are refused, so a replica there should not lead.
  NO_PRODUCERS,
  /// Replication from leaders stops, except for the group and transaction topics. A replica there
  /// would stall commits if it stayed in the ISR.
  NO_COPIES,
  /// Nothing is written.
  NO_WRITES;

  /// The impairment of a replica of this topic. The internal topics may use the disk reserve, so
  /// they are unaffected until all writes stop.
  public Impairment forTopic(String topic) {
    return this != NO_WRITES && TopicNames.isInternal(topic) ? NONE : this;
  }

  /// Whether a replica cannot keep up with its leader.
  public boolean stallsCommits() {
    return compareTo(NO_COPIES) >= 0;
  }
}
