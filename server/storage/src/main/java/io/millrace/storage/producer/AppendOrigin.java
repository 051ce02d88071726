package io.millrace.storage.producer;

/// The origin of appended batches. It decides which checks run and which fields are assigned.
public enum AppendOrigin {
  /// A producer: exactly one batch. It is validated in full, its sequence is checked, and it gets
  /// its offsets.
  CLIENT,
  /// A coordinator of this node: trusted batches, control batches too, which get their offsets.
  COORDINATOR,
  /// A leader, whose batches this node has fetched as a follower. They already have offsets and
  /// leader epochs. The offsets have to follow the log end offset.
  REPLICATION,

  /// Another cluster, whose batches this node has fetched as the leader of a mirrored partition. As
  /// [#REPLICATION], but only during that leadership.
  MIRROR
}
