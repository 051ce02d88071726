package io.millrace.quorum;

import io.millrace.quorum.append.AppendPart;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The settings of the engine (Ratis), and the reasons for them.
final class EngineSettings {
  /// One command is one entry, which may create a topic with tens of thousands of partitions.
  private static final SizeInBytes LARGEST_ENTRY = SizeInBytes.valueOf("8MB");

  /// The maximum size of our payload in an entry.
  static final int LARGEST_CONTENT = LARGEST_ENTRY.getSizeInt() - 4_096;

  private static final SizeInBytes SNAPSHOT_PART = SizeInBytes.valueOf(AppendPart.MAX_BYTES);

  private EngineSettings() {}

  static RaftProperties of(QuorumSettings settings, boolean isCatchingUp) {
    RaftProperties properties = new RaftProperties();
    properties.set("raft.rpc.type", QuorumRpcType.class.getName());
    RaftServerConfigKeys.setStorageDir(properties, List.of(settings.directory().toFile()));
    time(properties, settings, isCatchingUp);
    log(properties);

    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(
        properties, settings.entriesBetweenSnapshots());
    // At the next start, loading the entries after the last snapshot takes less time than writing a
    // snapshot at every stop.
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
    return properties;
  }

  private static void time(
      RaftProperties properties, QuorumSettings settings, boolean isCatchingUp) {
    TimeDuration min = millis(settings.electionTimeoutMin());
    TimeDuration max = millis(settings.electionTimeoutMax());
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
    boolean isAlone =
        !isCatchingUp
            && settings.voters().size() == 1
            && settings.voters().getFirst().nodeId() == settings.self().nodeId();
    // A sole voter has no peers to wait for, and an early election does no harm.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
        properties, isAlone ? millis(Duration.ofMillis(10)) : min);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
        properties, isAlone ? millis(Duration.ofMillis(20)) : max);
    RaftServerConfigKeys.Rpc.setRequestTimeout(
        properties, millis(requestTimeout(settings.electionTimeoutMax())));
    // The pause between attempts to reach an unresponsive voter.
    RaftServerConfigKeys.Rpc.setSleepTime(properties, millis(Duration.ofMillis(25)));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // A leader that has lost the majority may soon be needed again, since its log may be the only
    // complete one.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, max);
    // Keep running after the machine was suspended.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(3_650, TimeUnit.DAYS));
  }

  private static void log(RaftProperties properties) {
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("16MB"));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(LARGEST_ENTRY.getSize() + 4_096));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("32MB"));
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    // [Followers#announceCommit] sends the commit index. In the log it would cost every node one
    // more fsync for each commit.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, LARGEST_ENTRY);
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(
        properties, TimeDuration.valueOf(0, TimeUnit.MILLISECONDS));
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_PART);
  }

  /// Changes the upper bound of the election timeout of a running engine. Ratis has no method for
  /// that, but reads `rpcTimeoutMax` again for each election timeout.
  static void setElectionTimeoutMax(RaftServer.Division division, Duration timeout) {
    // Until it has seen a leader, Ratis reads this setting instead.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
        division.getRaftServer().getProperties(), millis(timeout));
    Object properties = division.properties();
    try {
      Field field = properties.getClass().getDeclaredField("rpcTimeoutMax");
      field.setAccessible(true);
      field.set(properties, millis(timeout));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis keeps its election timeout elsewhere", e);
    }
  }

  static Duration requestTimeout(Duration electionTimeoutMax) {
    Duration twice = electionTimeoutMax.multipliedBy(2);
    Duration second = Duration.ofSeconds(1);
    return twice.compareTo(second) > 0 ? twice : second;
  }

  private static TimeDuration millis(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
