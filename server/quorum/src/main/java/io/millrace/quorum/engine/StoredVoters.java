package io.millrace.quorum.engine;

import io.millrace.host.Disk;
import io.millrace.quorum.file.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The engine's file with the voters, after a crash during the transfer of a snapshot. The leader's
/// voters are stored with the first chunk, and the log is discarded only with the last one. The
/// engine does not start if the log has other voters at the same index.
public final class StoredVoters {
  private static final Logger LOG = LoggerFactory.getLogger(StoredVoters.class);
  public static final String NAME = "raft-meta.conf";

  private StoredVoters() {}

  /// Gives such voters an earlier index, so that those in the log apply, as before the transfer.
  /// Without the file, the node could later fall back to the voters in its settings.
  ///
  /// @param current the directory with the file and the log
  /// @param inSnapshot the index of the last entry in this node's snapshot
  /// @throws InvalidProtocolBufferException if the file is damaged
  public static void repair(
      Disk disk,
      Path current,
      long inSnapshot,
      CheckedSupplier<List<ByteBuffer>, IOException> entries)
      throws IOException {
    if (!disk.exists(current.resolve(NAME))) {
      return;
    }
    LogEntryProto stored = read(disk, current);
    long index = stored.getIndex();
    if (index <= inSnapshot) {
      return;
    }
    Map<Long, RaftConfigurationProto> logged = configurations(entries.get());
    RaftConfigurationProto voters = stored.getConfigurationEntry();
    while (!logged.getOrDefault(index, voters).equals(voters)) {
      index--;
    }
    if (index < stored.getIndex()) {
      LOG.info("{} has the voters of an unfinished snapshot. Those in the log apply", current);
      byte[] bytes = stored.toBuilder().setIndex(index).build().toByteArray();
      CheckedFile.replace(disk, current, NAME, ByteBuffer.wrap(bytes));
    }
  }

  /// Returns the nodes in a file that was repaired. The file has no checksum.
  ///
  /// @throws InvalidProtocolBufferException if the log has other voters at its index
  public static List<RaftPeer> verify(Disk disk, Path current, List<ByteBuffer> entries)
      throws IOException {
    if (!disk.exists(current.resolve(NAME))) {
      return List.of();
    }
    LogEntryProto stored = read(disk, current);
    RaftConfigurationProto voters = stored.getConfigurationEntry();
    if (!configurations(entries).getOrDefault(stored.getIndex(), voters).equals(voters)) {
      throw new InvalidProtocolBufferException(
          "it differs from entry " + stored.getIndex() + " of the log");
    }
    return Stream.of(
            voters.getPeersList(),
            voters.getOldPeersList(),
            voters.getListenersList(),
            voters.getOldListenersList())
        .flatMap(peers -> ProtoUtils.toRaftPeers(peers).stream())
        .toList();
  }

  private static LogEntryProto read(Disk disk, Path current) throws IOException {
    LogEntryProto stored =
        LogEntryProto.parseFrom(CheckedFile.readAll(disk, current.resolve(NAME)));
    if (!stored.hasConfigurationEntry()) {
      throw new InvalidProtocolBufferException("it has no voters");
    }
    return stored;
  }

  private static Map<Long, RaftConfigurationProto> configurations(List<ByteBuffer> entries)
      throws IOException {
    Map<Long, RaftConfigurationProto> byIndex = new HashMap<>();
    for (ByteBuffer bytes : entries) {
      LogEntryProto entry = LogEntryProto.parseFrom(bytes);
      if (entry.hasConfigurationEntry()) {
        byIndex.put(entry.getIndex(), entry.getConfigurationEntry());
      }
    }
    return byIndex;
  }
}
