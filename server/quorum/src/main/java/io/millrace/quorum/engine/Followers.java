package io.millrace.quorum.engine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/// The engine's log appenders, one for each other voter, while this node leads.
public final class Followers {
  /// The silence, in election timeouts, after which the engine is asked to give up on a new node.
  private static final int SILENT_TIMEOUTS = 3;

  private final ConcurrentMap<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

  /// Starts without appenders.
  public Followers() {}

  public void add(LogAppender appender) {
    appenders.put(appender.getFollowerId(), appender);
  }

  /// Notifies followers at once that everything up to entry `index` is committed. Otherwise the
  /// engine does so with the next entry or heartbeat, which is soon enough only if a later entry
  /// already exists.
  public void announceCommit(long index) {
    for (LogAppender appender : appenders.values()) {
      if (appender.isRunning() && appender.getRaftLog().getNextIndex() - 1 <= index) {
        appender.triggerHeartbeat();
      }
    }
  }

  /// Those of `entries` that a follower may get now. An observer, or a voter that is being removed,
  /// gets only what a majority of the other voters has. It cannot be a candidate, and with the
  /// longest log it would refuse a vote that the next leader may need.
  public List<LogEntryProto> allowedFor(
      RaftPeerId follower, List<LogEntryProto> entries, RaftServer.Division division) {
    RaftConfiguration current = division.getRaftConf();
    long last =
        lastIndexFor(
            follower, current.getCurrentPeers().stream().map(RaftPeer::getId).toList(), division);
    return entries.stream()
        .takeWhile(each -> each.getIndex() <= last)
        // The engine appends a configuration a moment before it adopts it.
        .takeWhile(
            each -> !each.hasConfigurationEntry() || each.getIndex() <= current.getLogEntryIndex())
        .toList();
  }

  private long lastIndexFor(
      RaftPeerId follower, List<RaftPeerId> voters, RaftServer.Division division) {
    if (voters.contains(follower)) {
      return Long.MAX_VALUE;
    }
    long[] ends =
        voters.stream()
            .mapToLong(
                id ->
                    id.equals(division.getId())
                        ? division.getRaftLog().getFlushIndex()
                        : info(id).map(FollowerInfo::getMatchIndex).orElse(-1L))
            .sorted()
            .toArray();
    return Math.max(ends[(ends.length - 1) / 2], division.getRaftLog().getLastCommittedIndex());
  }

  /// Makes the engine assume that a follower has no entries. Only this call lowers its match index.
  public void forgetProgress(RaftPeerId id) {
    info(id).ifPresent(follower -> follower.setSnapshotIndex(-1));
  }

  /// Has the engine give up on a node that has fallen silent while it is being added, and blocks
  /// all other changes. The engine checks that by itself only when the node responds, or when
  /// nothing was appended for a whole election timeout.
  public void expireSilentNewNodes() {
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
  public void markMembersAsAdded(RaftServer.Division division) {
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
      EngineInternals.method(follower, "catchUp").invoke(follower);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis tracks new nodes in another way", e);
    }
  }

  public Optional<FollowerInfo> info(RaftPeerId id) {
    return Optional.ofNullable(appenders.get(id))
        .filter(LogAppender::isRunning)
        .map(LogAppender::getFollower);
  }
}
