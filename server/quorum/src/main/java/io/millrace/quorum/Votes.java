package io.millrace.quorum;

import static io.millrace.quorum.engine.EngineInternals.field;
import static io.millrace.quorum.engine.EngineInternals.method;
import static io.millrace.quorum.engine.EngineInternals.toFollower;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/// Gives the votes that Raft asks for and Ratis refuses. In Raft a node votes by term and log
/// alone. Ratis also consults its configuration, which may be out of date. Only a leader could
/// update that, and its election may need this vote.
///
/// The engine changes its role and votes under the monitor of its division, and so does this class.
///
/// @param isNewDirectory whether the directory has never caught up. It may replace one that has
///   voted, so it gives no vote that its own configuration does not support.
record Votes(RunningEngine engine, boolean isNewDirectory) {
  private static final String REASON = "a request for a vote";

  /// Puts the engine into a state in which it votes.
  void prepareFor(RaftPeerId candidate) throws IOException {
    RaftServer.Division division = engine.division();
    DivisionInfo info = division.getInfo();
    try {
      synchronized (division) {
        LifeCycle.State state = info.getLifeCycleState();
        if (state == LifeCycle.State.STARTING
            && !(isNewDirectory && division.getRaftConf().getPeer(candidate) == null)) {
          startFollowing(division);
        } else if (state == LifeCycle.State.RUNNING) {
          engine.leaveListenerRole();
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis becomes a follower in another way", e);
    }
  }

  /// A restarted engine waits for a leader unless it is a voter before and after the last change.
  private static void startFollowing(RaftServer.Division division)
      throws ReflectiveOperationException {
    LifeCycle lifeCycle = (LifeCycle) field(division, "lifeCycle");
    Object role = field(division, "role");
    if (lifeCycle.compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
      method(role, "startFollowerState", division.getClass(), Object.class)
          .invoke(role, division, REASON);
    }
  }

  /// Votes for a candidate that this node does not know as a voter. Returns whether the vote is
  /// given. That needs a longer log, and a term without a vote.
  boolean tryVoteForNewVoter(RaftPeerId candidate, RequestVoteRequestProto request)
      throws IOException {
    RaftServer.Division division = engine.division();
    DivisionInfo info = division.getInfo();
    synchronized (division) {
      // A node that may not stand becomes a candidate too, but keeps the id of its silent leader.
      boolean hasNoLeader = info.isCandidate() || (info.isFollower() && info.getLeaderId() == null);
      if (info.getLifeCycleState() != LifeCycle.State.RUNNING
          || !hasNoLeader
          || (isNewDirectory && !isVoter(division, engine.id()))
          || isVoter(division, candidate)
          || TermIndex.valueOf(request.getCandidateLastEntry())
                  .compareTo(WitnessedEngine.logEnd(division))
              <= 0) {
        return false;
      }
      if (request.getPreVote()) {
        return true;
      }
      if (request.getCandidateTerm() <= info.getCurrentTerm()) {
        return false;
      }
      store(division, candidate, request.getCandidateTerm());
      return true;
    }
  }

  private static boolean isVoter(RaftServer.Division division, RaftPeerId id) {
    return division.getRaftConf().getCurrentPeers().stream()
        .anyMatch(peer -> peer.getId().equals(id));
  }

  private static void store(RaftServer.Division division, RaftPeerId candidate, long term)
      throws IOException {
    try {
      Object state = field(division, "state");
      toFollower(division).invoke(division, term, false, "a vote for a new voter");
      method(state, "grantVote", RaftPeerId.class).invoke(state, candidate);
      method(state, "persistMetadata").invoke(state);
    } catch (InvocationTargetException e) {
      throw new IOException("cannot store the vote for " + candidate, e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis stores votes in another way", e);
    }
  }
}
