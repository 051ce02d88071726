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
  NO_WRITES,
  /// The disk itself does not respond. The broker's other directories may have [#NO_WRITES] because
  /// of it, but take records again sooner. Earlier versions read this as [#NO_WRITES].
  HANGS;

  /// The impairment of a replica of this topic. The internal topics may use the disk reserve, so
  /// they are unaffected until all writes stop.
  public Impairment forTopic(String topic) {
    if (compareTo(NO_WRITES) >= 0) {
      return NO_WRITES; // Which of the two it is, is no reason to change the leader.
    }
    return TopicNames.isInternal(topic) ? NONE : this;
  }

  /// Whether a replica cannot keep up with its leader.
  public boolean stallsCommits() {
    return compareTo(NO_COPIES) >= 0;
  }
}
