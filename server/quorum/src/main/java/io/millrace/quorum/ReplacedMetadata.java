package io.millrace.quorum;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies a voter's directory before a snapshot from the leader replaces its metadata. A snapshot
/// does not show whether it continues this voter's history or that of a restored backup.
///
/// A copy is `<group>/replaced/<index>-<term>`, after its last committed entry, and can take the
/// place of the [QuorumDirectory]. It gets that name when it is complete and fsynced. It is inside
/// the group's directory because the engine takes the directories beside that for other groups.
final class ReplacedMetadata {
  static final String NAME = "replaced";

  private static final Logger LOG = LoggerFactory.getLogger(ReplacedMetadata.class);
  private static final int KEPT = 3;
  private static final int ATTEMPTS = 3;

  /// The space that a copy must leave for the entries after the snapshot.
  private static final long SPARE_BYTES = 32 << 20;

  private final Disk disk;
  private final Path directory;
  private final Path engine;
  private final Path copies;
  private final Path unfinished;

  ReplacedMetadata(Disk disk, QuorumSettings settings) {
    this.disk = disk;
    this.directory = settings.directory();
    this.engine = directory.resolve(settings.groupId().toString());
    this.copies = engine.resolve(NAME);
    this.unfinished = copies.resolve("copy.part");
  }

  /// Makes a copy, unless there is one up to `committed`. No entries may be appended meanwhile. A
  /// failure is only logged, because it must not keep a lagging voter from catching up.
  void keep(TermIndex committed, long snapshotBytes) {
    String name =
        String.format(Locale.ROOT, "%020d-%020d", committed.getIndex(), committed.getTerm());
    Path target = copies.resolve(name);
    try {
      if (disk.exists(target)) {
        return;
      }
      try {
        copyWithRetries();
        if (disk.space(directory).usableBytes() < snapshotBytes + SPARE_BYTES) {
          throw new IOException("the copy would leave too little disk space for the snapshot");
        }
        disk.rename(unfinished, target);
      } finally {
        QuorumDirectory.delete(disk, unfinished);
      }
      disk.forceDirectory(copies);
      disk.forceDirectory(engine);
      LOG.warn(
          "A snapshot from the leader replaces this node's metadata, which is kept in {}. That is normal after a long absence. If the other voters were restored from a backup, the changes since then are in that copy only (docs/cluster.md)",
          target);
      List<String> others = disk.list(copies).stream().filter(each -> !each.equals(name)).toList();
      for (String old : others.subList(0, Math.max(0, others.size() + 1 - KEPT))) {
        // Renamed first, so that a crash leaves no partial copy under a final name.
        disk.rename(copies.resolve(old), unfinished);
        disk.forceDirectory(copies);
        QuorumDirectory.delete(disk, unfinished);
      }
    } catch (IOException e) {
      LOG.error(
          "A snapshot from the leader replaces this node's metadata, and the copies in {} could not be updated. Check the disk: {}",
          copies,
          e.toString());
    }
  }

  /// Files vanish when the node stores its progress, or takes a snapshot of its own.
  private void copyWithRetries() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        copyAll();
        return;
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// The order matters: the log must reach the commit index in [VoteShadow], and the snapshot must
  /// reach the start of the log.
  private void copyAll() throws IOException {
    QuorumDirectory.delete(disk, unfinished);
    Path engineCopy = unfinished.resolve(directory.relativize(engine));
    disk.createDirectories(engineCopy);
    copyFiles(directory, unfinished);
    copyFiles(engine.resolve("current"), engineCopy.resolve("current"));
    copyFiles(engine.resolve("sm"), engineCopy.resolve("sm"));
    disk.forceDirectory(engineCopy);
  }

  /// Links only snapshots, because the engine truncates segments in place.
  private void copyFiles(Path from, Path to) throws IOException {
    disk.createDirectories(to);
    for (String name : disk.list(from)) {
      Path source = from.resolve(name);
      if (disk.isDirectory(source) || name.endsWith(".part") || name.endsWith(".tmp")) {
        continue;
      }
      if (!name.endsWith(".snapshot") || !disk.link(source, to.resolve(name))) {
        copyFile(source, to.resolve(name));
      }
    }
    disk.forceDirectory(to);
  }

  private void copyFile(Path from, Path to) throws IOException {
    try (Disk.File source = disk.openReadOnly(from);
        Disk.File target = disk.open(to, Disk.OpenMode.CREATE_PRIVATE)) {
      if (disk.space(directory).usableBytes() < source.size() + SPARE_BYTES) {
        throw new IOException("there is too little disk space for a copy of " + from);
      }
      ByteBuffer buffer = ByteBuffer.allocate(256 << 10);
      long at = 0;
      while (source.read(buffer.clear(), at) > 0) {
        int size = buffer.position();
        target.write(buffer.flip(), at);
        at += size;
      }
      target.force();
    }
  }
}
