package io.millrace.quorum;

import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// How a node takes part in a quorum.
///
/// @param self this node as the others know it, at the address of its controller listener. Its
///   directory id is [Uuid#ZERO] if voters are distinguished by node id only
/// @param clusterId the id of the cluster. Messages of other clusters are refused
/// @param directory the directory of this node's copy, created by [RatisMetadataLog#format]
/// @param voters the initial voters, the same on all of them. A node that is not among them waits
///   until the leader adds it. Later changes of the quorum take precedence
/// @param electionTimeoutMin the time without contact with the leader after which an election may
///   begin
/// @param electionTimeoutMax the time without contact with the leader after which an election
///   begins at the latest
/// @param entriesBetweenSnapshots the number of log entries after which a snapshot is taken
/// @param listening this node at the address that its listener advertises. `self` has the one from
///   the configured voters, if there are any
public record QuorumSettings(
    Voter self,
    String clusterId,
    Path directory,
    List<Voter> voters,
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    int entriesBetweenSnapshots,
    Voter listening) {
  /// The name of the quorum's directory in a log directory.
  public static final String DIRECTORY = "__cluster_metadata-quorum";

  public static final int DEFAULT_ENTRIES_BETWEEN_SNAPSHOTS = 10_000;

  public QuorumSettings {
    voters = List.copyOf(voters);
    directory = directory.toAbsolutePath().normalize();
    if (electionTimeoutMin.toMillis() < 10
        || electionTimeoutMin.compareTo(electionTimeoutMax) >= 0) {
      throw new IllegalArgumentException(
          "An election timeout from %s to %s: the minimum must be at least 10 ms and below the maximum"
              .formatted(electionTimeoutMin, electionTimeoutMax));
    }
    if (entriesBetweenSnapshots < 1) {
      throw new IllegalArgumentException(
          entriesBetweenSnapshots + " entries between snapshots: at least 1");
    }
  }

  /// The settings of a node whose listener advertises the address of `self`.
  public QuorumSettings(
      Voter self,
      String clusterId,
      Path directory,
      List<Voter> voters,
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      int entriesBetweenSnapshots) {
    this(
        self,
        clusterId,
        directory,
        voters,
        electionTimeoutMin,
        electionTimeoutMax,
        entriesBetweenSnapshots,
        self);
  }

  /// The engine's name for this quorum.
  UUID groupId() {
    return groupId(clusterId);
  }

  static UUID groupId(String clusterId) {
    return UUID.nameUUIDFromBytes(
        ("millrace metadata of " + clusterId).getBytes(StandardCharsets.UTF_8));
  }
}
