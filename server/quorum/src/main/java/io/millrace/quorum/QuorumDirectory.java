package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLog.Snapshot;
import io.millrace.metadata.log.MetadataLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a voter. It has the files of [VoteShadow] and [Founders], and a directory named
/// after the group with the engine's files: `current/raft-meta` (term and vote), `current/log_*`,
/// `sm/*.snapshot`.
///
/// It is created under another name and renamed when it is complete, so that a crash leaves either
/// none or a complete one. A lost directory is never created again, because a voter that has
/// forgotten its votes is dangerous.
final class QuorumDirectory {
  /// The advice to the operator when a node's directory is no longer usable.
  static final String REMEDY =
      "Remove the node from the voters and add it again: start the other voters, and then this node with an empty data directory and controller.quorum.auto.join.enable=true. Or run millrace cluster remove-voter, start the node with an empty directory and controller.quorum.bootstrap.servers in place of controller.quorum.voters, and run millrace cluster add-voter. Keep the old directory: it has the only copy of partitions with one replica";

  private static final Logger LOG = LoggerFactory.getLogger(QuorumDirectory.class);

  private QuorumDirectory() {}

  static Path engineFile(Path directory, UUID group) {
    return directory.resolve(group.toString()).resolve("current").resolve("raft-meta");
  }

  static void create(
      Host host, QuorumSettings settings, @Nullable Snapshot image, boolean isJoining)
      throws IOException {
    Disk disk = host.disk();
    Path directory = settings.directory();
    if (disk.exists(directory)) {
      throw new MetadataLogException(
          directory
              + " exists already. To start over, remove the node from the voters and delete it");
    }
    Path unfinished =
        Objects.requireNonNull(directory.getParent()).resolve(directory.getFileName() + ".part");
    if (disk.exists(unfinished)) {
      delete(disk, unfinished);
    }
    disk.createDirectories(unfinished);
    DirectorySync.enable(unfinished);
    UUID group = settings.groupId();
    Path engine = unfinished.resolve(group.toString());
    Path current = engine.resolve("current");
    Path snapshots = engine.resolve("sm");
    disk.createDirectories(current);
    disk.createDirectories(snapshots);
    int term = image == null ? 0 : image.epoch();
    write(disk, engineFile(unfinished, group), "votedFor=\nterm=" + term + "\n");
    if (image != null) {
      SnapshotFiles.write(host, snapshots, image, TermIndex.valueOf(term, 0), 0);
    }
    disk.forceDirectory(snapshots);
    disk.forceDirectory(current);
    disk.forceDirectory(engine);
    if (isJoining) {
      write(disk, unfinished.resolve(Joining.MARK), "");
    }
    if (settings.voters().isEmpty()) {
      write(disk, unfinished.resolve(Membership.CATCHING_UP), "");
    }
    VoteShadow.create(host, unfinished, group, term);
    Founders.create(host, unfinished, settings.self().nodeId(), settings.voters().size());
    disk.rename(unfinished, directory);
    disk.forceDirectory(Objects.requireNonNull(directory.getParent()));
  }

  private static void write(Disk disk, Path path, String text) throws IOException {
    try (Disk.File file = disk.open(path, Disk.OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
      file.force();
    }
  }

  static void delete(Disk disk, Path path) throws IOException {
    if (disk.isDirectory(path)) {
      for (String name : disk.list(path)) {
        delete(disk, path.resolve(name));
      }
    }
    disk.delete(path);
  }

  /// Opens the files, and checks them against what the node may have reported to other voters.
  static VoteShadow open(Host host, QuorumSettings settings) throws IOException {
    Path directory = settings.directory();
    if (!host.disk().exists(directory)) {
      throw new MetadataLogException(directory + " does not exist. " + REMEDY);
    }
    VoteShadow shadow =
        VoteShadow.open(
            host, directory, settings.groupId(), engineFile(directory, settings.groupId()));
    Path engine = directory.resolve(settings.groupId().toString());
    boolean isSynced =
        DirectorySync.enable(directory)
            && DirectorySync.enable(engine)
            && DirectorySync.enable(engine.resolve("current"));
    if (!isSynced) {
      LOG.info(
          "The file system of {} has no synchronous directory updates; a vote that a power loss rolls"
              + " back is noticed at the next start",
          directory);
    }
    return shadow;
  }
}
