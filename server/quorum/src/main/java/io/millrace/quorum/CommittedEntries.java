package io.millrace.quorum;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/// Protects a voter's log from a majority that has continued from a backup. The engine forgets its
/// commit index at a restart, so it would let their leader replace the only copy of committed
/// entries. [Witnesses] would then find no difference to report.
final class CommittedEntries {
  private CommittedEntries() {}

  /// Throws if the request has another entry than this log, at or below `committedIndex`.
  static void checkKept(
      RaftServer.Division division, long committedIndex, AppendEntriesRequestProto request)
      throws IOException {
    if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      return; // The engine refuses a deposed leader, and tells it the term.
    }
    for (LogEntryProto entry : request.getEntriesList()) {
      long index = entry.getIndex();
      TermIndex own = index <= committedIndex ? division.getRaftLog().getTermIndex(index) : null;
      if (own != null && own.getTerm() != entry.getTerm()) {
        throw new IOException(
            "voter %s has committed index %d in term %d, but the leader has it from term %d"
                .formatted(division.getId(), index, own.getTerm(), entry.getTerm()));
      }
    }
  }
}
