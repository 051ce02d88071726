package io.millrace.client.internal.group;

import io.millrace.protocol.Uuid;
import java.util.Collection;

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

  /// Whether a request can identify all these topics by id. It cannot mix ids and names.
  public static boolean haveTopicIds(Collection<CommitPosition> positions) {
    return positions.stream().noneMatch(each -> each.topic.isZero());
  }
}
