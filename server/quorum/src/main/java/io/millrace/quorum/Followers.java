package io.millrace.quorum;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/// The engine's log appenders, one for each other voter, while this node leads.
final class Followers {
  /// The silence, in election timeouts, after which the engine is asked to give up on a new node.
  private static final int SILENT_TIMEOUTS = 3;

  private final ConcurrentMap<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

  void add(LogAppender appender) {
    appenders.put(appender.getFollowerId(), appender);
  }

  /// Notifies followers at once that everything up to entry `index` is committed. Otherwise the
  /// engine does so with the next entry or heartbeat, which is soon enough only if a later entry
  /// already exists.
  void announceCommit(long index) {
    for (LogAppender appender : appenders.values()) {
      if (appender.isRunning() && appender.getRaftLog().getNextIndex() - 1 <= index) {
        appender.triggerHeartbeat();
      }
    }
  }

  /// Makes the engine assume that a follower has no entries. Only this call lowers its match index.
  void forgetProgress(RaftPeerId id) {
    info(id).ifPresent(follower -> follower.setSnapshotIndex(-1));
  }

  /// Has the engine give up on a node that has fallen silent while it is being added, and blocks
  /// all other changes. The engine checks that by itself only when the node responds, or when
  /// nothing was appended for a whole election timeout.
  void expireSilentNewNodes() {
    for (LogAppender appender : appenders.values()) {
      FollowerInfo follower = appender.getFollower();
      long limitMs = (long) SILENT_TIMEOUTS * appender.getServer().properties().maxRpcTimeoutMs();
      if (appender.isRunning()
          && appender.getLeaderState().isFollowerBootstrapping(follower)
          && follower.getLastRpcResponseTime().elapsedTimeMs() > limitMs) {
        // This only schedules the check, and records no response.
        appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
      }
    }
  }

  /// Tells the engine that the nodes in its configuration are no longer being added. It takes an
  /// observer for new until the term ends. A dead one would then make the next addition fail, and
  /// after any failed addition the engine would send nothing more to such observers.
  void markMembersAsAdded(RaftServer.Division division) {
    // The engine checks the progress of new nodes under this monitor.
    synchronized (division) {
      for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
        for (RaftPeer member : division.getRaftConf().getCurrentPeers(role)) {
          info(member.getId()).ifPresent(Followers::markAsAdded);
        }
      }
    }
  }

  private static void markAsAdded(FollowerInfo follower) {
    try {
      Method catchUp = follower.getClass().getDeclaredMethod("catchUp");
      catchUp.setAccessible(true);
      catchUp.invoke(follower);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis tracks new nodes in another way", e);
    }
  }

  Optional<FollowerInfo> info(RaftPeerId id) {
    return Optional.ofNullable(appenders.get(id))
        .filter(LogAppender::isRunning)
        .map(LogAppender::getFollower);
  }
}
