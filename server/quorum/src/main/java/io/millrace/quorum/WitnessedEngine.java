package io.millrace.quorum;

import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;

/// Gives [Witnesses] access to the state of this node's engine.
record WitnessedEngine(
    Voter self, VoteShadow shadow, Source source, Consumer<IOException> onFailure)
    implements Witnesses.Engine {
  /// Throws `IOException` while the engine does not run.
  interface Source {
    RaftServer.Division division() throws IOException;
  }

  @Override
  public Witnesses.Progress progress() {
    return shadow.progress();
  }

  /// The end of the log as the engine reports it in a vote request.
  @Override
  public TermIndex logEnd() throws IOException {
    return logEnd(source.division());
  }

  static TermIndex logEnd(RaftServer.Division division) {
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    if (last != null) {
      return last;
    }
    SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
    return snapshot == null ? TermIndex.valueOf(0, 0) : snapshot.getTermIndex();
  }

  @Override
  public List<Voter> peers() throws IOException {
    return Peers.voters(source.division().getRaftConf().getCurrentPeers()).stream()
        .filter(voter -> voter.nodeId() != self.nodeId())
        .toList();
  }

  @Override
  public long checksum(long index) throws IOException {
    return checksum(source.division().getRaftLog(), index);
  }

  static long checksum(RaftLog log, long index) throws IOException {
    LogEntryProto entry;
    try {
      entry = index < Math.max(0, log.getStartIndex()) ? null : log.get(index);
    } catch (IllegalStateException e) {
      throw new IOException("the metadata log is closed", e);
    }
    if (entry == null) {
      return Witnesses.NO_CHECKSUM;
    }
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, entry.getTerm()));
    crc.update(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    return crc.getValue();
  }

  @Override
  public void fail(IOException reason) {
    onFailure.accept(reason);
  }
}
