package io.millrace.quorum;

import java.io.IOException;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/// Protects a voter's log from a majority that has continued from a backup. That majority must not
/// replace the only copy of committed entries, or [Witnesses] would find no difference to report.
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

  /// Calls `fail` and throws if the leader's snapshot is provably from another history. Otherwise
  /// keeps a copy of what it replaces, since most such histories cannot be told from this one.
  static void beforeSnapshot(
      RaftServer.Division division,
      long committedIndex,
      InstallSnapshotRequestProto request,
      ReplacedMetadata replaced,
      Consumer<IOException> fail)
      throws IOException {
    if (committedIndex < 0 || request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      return; // There is nothing to lose, or the engine refuses a deposed leader.
    }
    TermIndex own = division.getRaftLog().getTermIndex(committedIndex);
    SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
    // Below an installed snapshot, the log may still have entries that were never committed.
    if (snapshot != null && snapshot.getIndex() >= committedIndex) {
      own = snapshot.getTermIndex();
    }
    if (own == null) {
      return; // The engine is still loading an earlier snapshot.
    }
    TermIndex theirs = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    if (isFork(own, theirs)) {
      IOException reason =
          new IOException(
              "voter %s has committed index %d in term %d, but the leader's snapshot ends at index %d in term %d: the other voters have continued from a backup. Later records are in this node's directories only: keep a copy of them. Then replace this voter as one that lost its disk (docs/cluster.md)"
                  .formatted(
                      division.getId(),
                      own.getIndex(),
                      own.getTerm(),
                      theirs.getIndex(),
                      theirs.getTerm()));
      fail.accept(reason);
      throw reason;
    }
    // The leader offers its snapshot to every node that it adds. The engine declines an older one.
    if (division.getRaftLog().getLastCommittedIndex() < theirs.getIndex()) {
      replaced.keep(own, request.getSnapshotChunk().getTotalSize());
    }
  }

  /// Whether two committed entries cannot be in the same log, in which terms never decrease.
  static boolean isFork(TermIndex one, TermIndex other) {
    return (one.getIndex() <= other.getIndex() && one.getTerm() > other.getTerm())
        || (one.getIndex() >= other.getIndex() && one.getTerm() < other.getTerm());
  }
}
