package io.millrace.quorum.engine;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Prepares a log that reaches the end of a leader's snapshot, as section 7 of the Raft paper asks.
/// The engine expects a shorter log. No entries may be appended until it has handled the chunk.
public final class SnapshotOverlap {
  private SnapshotOverlap() {}

  /// Commits the snapshot's last entry if the log has it, so that the engine declines the snapshot.
  /// It would otherwise lose track of the later entries, and fail at the next append.
  public static void commitIfMatching(
      RaftServer.Division division, InstallSnapshotRequestProto request) throws IOException {
    RaftLog log = division.getRaftLog();
    TermIndex last = lastEntry(request);
    if (wouldInstall(division, request) && last.equals(log.getTermIndex(last.getIndex()))) {
      var _ = log.updateCommitIndex(last.getIndex(), request.getLeaderTerm(), false);
      if (log.getLastCommittedIndex() < last.getIndex()) {
        throw new IOException("the entry " + last + " cannot be committed yet");
      }
    }
  }

  /// Shortens the log before the last chunk, so that the engine deletes all of it. It would
  /// otherwise keep entries of a failed leader below the snapshot, where they count as committed.
  public static void truncateIfConflicting(
      RaftServer.Division division, InstallSnapshotRequestProto request) {
    RaftLog log = division.getRaftLog();
    TermIndex last = lastEntry(request);
    TermIndex own = log.getTermIndex(last.getIndex());
    if (request.getSnapshotChunk().getDone()
        && wouldInstall(division, request)
        && own != null
        && !own.equals(last)) {
      var _ = log.truncate(last.getIndex()).join();
    }
  }

  private static boolean wouldInstall(
      RaftServer.Division division, InstallSnapshotRequestProto request) {
    return request.getLeaderTerm() >= division.getInfo().getCurrentTerm()
        && lastEntry(request).getIndex() > division.getRaftLog().getLastCommittedIndex();
  }

  private static TermIndex lastEntry(InstallSnapshotRequestProto request) {
    return TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
  }
}
