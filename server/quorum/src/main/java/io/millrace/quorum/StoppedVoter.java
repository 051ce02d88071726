package io.millrace.quorum;

import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.MetadataLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/// Reads the metadata of a stopped voter without the engine, by the rules of [LogStateMachine].
///
/// All entries count, as they would if this voter were elected. The stored commit index cannot be
/// the limit, because it lags behind what was acknowledged.
public final class StoppedVoter {
  private final Path engine;
  private final MetadataLog.Follower follower;
  private long lastIndex = -1;
  private long nextOffset;
  private long hash;

  private StoppedVoter(Path engine, MetadataLog.Follower follower) {
    this.engine = engine;
    this.follower = follower;
  }

  /// Passes all records to `follower`. Throws [MetadataLogException] if the log is damaged.
  ///
  /// @param trial a dry-run host, because the files are first repaired as at a start
  /// @param directory see [QuorumSettings#directory]
  public static void read(
      Host trial, Path directory, String clusterId, MetadataLog.Follower follower)
      throws IOException {
    UUID group = QuorumSettings.groupId(clusterId);
    Path engine = directory.resolve(group.toString());
    VoteShadow shadow =
        VoteShadow.open(trial, directory, group, QuorumDirectory.engineFile(directory, group));
    shadow.checkLog(EngineLog.repair(trial.disk(), engine, shadow.committedIndex()));
    StoppedVoter voter = new StoppedVoter(engine, follower);
    voter.loadSnapshot(trial);
    for (ByteBuffer entry : EngineLog.entries(trial.disk(), engine)) {
      voter.apply(LogEntryProto.parseFrom(entry));
    }
  }

  private void loadSnapshot(Host trial) throws IOException {
    SnapshotFiles snapshots = new SnapshotFiles(trial);
    snapshots.init(engine.resolve(EngineLog.SNAPSHOTS), engine.resolve(EngineLog.RECEIVED));
    SnapshotFiles.@Nullable Loaded loaded = snapshots.load();
    if (loaded != null) {
      MetadataLog.Snapshot snapshot = loaded.snapshot();
      follower.onSnapshot(snapshot.offset(), snapshot.epoch(), snapshot.records());
      lastIndex = loaded.last().getIndex();
      nextOffset = snapshot.offset() + 1;
      hash = loaded.hash();
    }
  }

  private void apply(LogEntryProto entry) throws IOException {
    if (entry.getIndex() <= lastIndex || !entry.hasStateMachineLogEntry()) {
      return;
    }
    lastIndex = entry.getIndex();
    LogEntry ours =
        LogEntry.decode(
            engine, ByteBuffer.wrap(entry.getStateMachineLogEntry().getLogData().toByteArray()));
    if (ours.epoch() != entry.getTerm() || ours.baseOffset() != nextOffset) {
      return;
    }
    if (ours.hashBefore() != hash) {
      throw new MetadataLogException(
          "The metadata in %s differs from the leader's before offset %d. Use another voter"
              .formatted(engine, nextOffset));
    }
    follower.onCommitted(ours.baseOffset(), ours.epoch(), ours.records());
    nextOffset += ours.records().size();
    hash = ours.hashAfter();
  }
}
