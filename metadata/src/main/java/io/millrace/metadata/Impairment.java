package io.millrace.metadata;

/// What a log directory that is online cannot do for now, because its disk is short of space or
/// hangs. Each value includes those before it. The ordinals are stored and sent.
public enum Impairment {
  NONE,
  /// The records of producers are refused, so a replica there should not lead.
  NO_PRODUCERS,
  /// Nothing is copied from leaders, except for groups and transactions. A replica there would hold
  /// up commits if it stayed in sync.
  NO_COPIES,
  /// Nothing is written.
  NO_WRITES;

  /// The impairment of a replica of this topic. The disk reserve is for the internal topics, so
  /// they go on until nothing is written.
  public Impairment forTopic(String topic) {
    return this != NO_WRITES && TopicNames.isInternal(topic) ? NONE : this;
  }

  /// Whether a replica cannot keep up with its leader.
  public boolean stallsCommits() {
    return compareTo(NO_COPIES) >= 0;
  }
}
