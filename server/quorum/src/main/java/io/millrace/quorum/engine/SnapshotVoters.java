package io.millrace.quorum.engine;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Decides which voters the engine takes from a leader's snapshot, and when. A node must never have
/// the snapshot together with the voters from before it: with so long a log, it would win an
/// election among those.
public final class SnapshotVoters {
  private SnapshotVoters() {}

  /// Returns the requests that the engine gets in place of a chunk.
  ///
  /// The leader sends its newest voters. If their entry is later than the snapshot, the next append
  /// would discard them, so they get the index of the snapshot. The engine stores them after the
  /// chunk, so a snapshot of one chunk is preceded by a request that the engine declines.
  public static List<InstallSnapshotRequestProto> requestsFor(
      RaftServer.Division division, InstallSnapshotRequestProto request) {
    if (!hasVotersToTake(division, request)) {
      return List.of(withoutVoters(request));
    }
    var chunk = request.getSnapshotChunk();
    var changed = request.toBuilder();
    var voters = changed.getLastRaftConfigurationLogEntryProtoBuilder();
    voters.setIndex(Math.min(voters.getIndex(), chunk.getTermIndex().getIndex()));
    if (chunk.getRequestIndex() > 0 || !chunk.getDone()) {
      return List.of(changed.build());
    }
    changed.getSnapshotChunkBuilder().getTermIndexBuilder().setIndex(RaftLog.INVALID_LOG_INDEX);
    return List.of(changed.build(), withoutVoters(request));
  }

  /// The engine takes the voters from every chunk, even from one that it refuses or declines, and
  /// would so undo later changes. It also forces a file each time, so only the first and the last
  /// chunk keep their voters.
  private static boolean hasVotersToTake(
      RaftServer.Division division, InstallSnapshotRequestProto request) {
    var chunk = request.getSnapshotChunk();
    long committed = division.getRaftLog().getLastCommittedIndex();
    long ownIndex = division.getRaftConf().getLogEntryIndex();
    boolean areStale =
        request.getLeaderTerm() < division.getInfo().getCurrentTerm()
            || (request.getLastRaftConfigurationLogEntryProto().getIndex() < ownIndex
                && ownIndex <= committed);
    boolean isDeclined = committed >= chunk.getTermIndex().getIndex();
    return request.hasLastRaftConfigurationLogEntryProto()
        && !areStale
        && !isDeclined
        && (chunk.getRequestIndex() == 0 || chunk.getDone());
  }

  private static InstallSnapshotRequestProto withoutVoters(InstallSnapshotRequestProto request) {
    return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
  }
}
