package io.millrace.client.internal.group;

import io.millrace.protocol.Uuid;

/// A partition's position to commit.
///
/// @param topic the id of the topic that was read, which may since have been recreated; zero if
///   unknown
/// @param offset the next offset to read
/// @param leaderEpoch the leader epoch of the previous record (KIP-320); -1 if unknown
public record CommitPosition(Uuid topic, long offset, int leaderEpoch) {
  public CommitPosition(Uuid topic, long offset) {
    this(topic, offset, -1);
  }
}
