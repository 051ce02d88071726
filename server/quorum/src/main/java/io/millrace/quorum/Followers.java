package io.millrace.quorum;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/// The engine's log appenders, one for each other voter, while this node leads.
final class Followers {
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

  Optional<FollowerInfo> info(RaftPeerId id) {
    return Optional.ofNullable(appenders.get(id))
        .filter(LogAppender::isRunning)
        .map(LogAppender::getFollower);
  }
}
