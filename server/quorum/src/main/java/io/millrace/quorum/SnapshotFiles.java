package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.host.LaterFormatException;
import io.millrace.metadata.log.MetadataBatches;
import io.millrace.metadata.log.MetadataLog.Snapshot;
import io.millrace.metadata.log.MetadataLogException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/// The snapshots of the records, one file each, in directory `sm` of the engine.
///
/// A file is called `<index>-<term>.snapshot`, after the last entry of the engine that it covers.
/// Its header has magic, version, offset and epoch of the last record, index and term, the running
/// hash, and a CRC32C of all that. The records follow in batches as in Kafka's snapshots, with a
/// footer. A file gets its name when it is complete and fsynced. The engine also stores snapshots
/// from the leader here, without an fsync: [#forceReceived] does that.
final class SnapshotFiles implements StateMachineStorage {
  private static final String SUFFIX = ".snapshot";
  private static final Pattern NAME = Pattern.compile("\\d{20}-\\d{20}\\.snapshot");
  private static final int MAGIC = 0x4d52534e;
  private static final int VERSION = 1;
  private static final int HEADER_SIZE = 4 + 4 + 8 + 4 + 8 + 8 + 8 + 4;
  private static final int KEPT = 2;

  /// The number of entries between a failed snapshot and the next attempt. The engine would retry
  /// with every entry, and on a nearly full disk each attempt would use up the remaining space.
  private static final int ENTRIES_AFTER_FAILURE = 1_000;

  private final Host host;
  private @Nullable Path directory;
  private @Nullable Path received;
  private volatile @Nullable SingleFileSnapshotInfo latest;

  /// The first entry at which a snapshot may be written.
  private long nextAttempt;

  /// A snapshot, and the running hash of its records.
  record Loaded(Snapshot snapshot, TermIndex last, long hash) {}

  SnapshotFiles(Host host) {
    this.host = host;
  }

  @Override
  public void init(RaftStorage storage) throws IOException {
    init(
        storage.getStorageDir().getStateMachineDir().toPath(),
        storage.getStorageDir().getTmpDir().toPath());
  }

  void init(Path snapshots, Path fromLeader) throws IOException {
    directory = snapshots;
    received = fromLeader;
    host.disk().createDirectories(directory());
    find();
  }

  /// The file to name in error messages.
  Path file() {
    return directory();
  }

  private Path directory() {
    return Objects.requireNonNull(directory, "init comes first");
  }

  private void find() throws IOException {
    SingleFileSnapshotInfo found = null;
    for (String name : host.disk().list(directory())) {
      if (NAME.matcher(name).matches()) {
        found =
            new SingleFileSnapshotInfo(
                new FileInfo(directory().resolve(name), null),
                Long.parseLong(name.substring(21, 41)),
                Long.parseLong(name.substring(0, 20)));
      } else if (name.endsWith(".part")) {
        host.disk().delete(directory().resolve(name));
      }
    }
    latest = found;
  }

  /// The last entry of the engine that a snapshot in `directory` covers, according to its name; -1
  /// if there is none.
  static long lastIndex(Disk disk, Path directory) throws IOException {
    return !disk.exists(directory)
        ? -1
        : disk.list(directory).stream()
            .filter(name -> NAME.matcher(name).matches())
            .mapToLong(name -> Long.parseLong(name.substring(0, 20)))
            .max()
            .orElse(-1);
  }

  /// Fsyncs a snapshot from the leader before the engine replaces the existing one with it.
  void forceReceived() throws IOException {
    Path requests = Objects.requireNonNull(received, "init comes first");
    if (!host.disk().exists(requests)) {
      return;
    }
    for (String request : host.disk().list(requests)) {
      Path files = requests.resolve(request);
      for (String name : host.disk().list(files)) {
        try (Disk.File file = host.disk().open(files.resolve(name), Disk.OpenMode.EXISTING)) {
          file.force();
        }
      }
      host.disk().forceDirectory(files);
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return latest;
  }

  /// Reads the newest snapshot, and forces it to disk. Null if there is none. Throws
  /// [MetadataLogException] if it is damaged.
  @Nullable Loaded load() throws IOException {
    find();
    SingleFileSnapshotInfo newest = latest;
    if (newest == null) {
      return null;
    }
    Path path = newest.getFile().getPath();
    try (Disk.File file = host.disk().open(path, Disk.OpenMode.EXISTING)) {
      file.force();
    }
    host.disk().forceDirectory(directory());
    host.disk().forceDirectory(Objects.requireNonNull(directory().getParent()));
    return read(path);
  }

  /// Throws if the snapshot up to the entry `index` is damaged or gone. Any thread may call it.
  void verify(long index) throws IOException {
    String prefix = String.format(Locale.ROOT, "%020d-", index);
    String name =
        host.disk().list(directory()).stream()
            .filter(each -> each.startsWith(prefix) && each.endsWith(SUFFIX))
            .findAny()
            .orElseThrow(() -> new IOException("the snapshot up to entry " + index + " is gone"));
    var _ = read(directory().resolve(name));
  }

  private Loaded read(Path path) throws IOException {
    ByteBuffer bytes;
    try (Disk.File file = host.disk().openReadOnly(path)) {
      bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(bytes, 0);
      bytes.flip();
    }
    if (bytes.remaining() >= HEADER_SIZE && bytes.getInt(HEADER_SIZE - 4) == checksum(bytes)) {
      LaterFormatException.check(path, bytes.getInt(4), VERSION);
    }
    if (bytes.remaining() < HEADER_SIZE
        || bytes.getInt(0) != MAGIC
        || bytes.getInt(4) != VERSION
        || bytes.getInt(HEADER_SIZE - 4) != checksum(bytes)) {
      throw new MetadataLogException(
          "The header of " + path + " is damaged. " + QuorumDirectory.REMEDY);
    }
    Snapshot snapshot =
        new Snapshot(
            bytes.getLong(8),
            bytes.getInt(16),
            MetadataBatches.readSnapshot(
                path, bytes.slice(HEADER_SIZE, bytes.limit() - HEADER_SIZE)));
    return new Loaded(
        snapshot, TermIndex.valueOf(bytes.getLong(28), bytes.getLong(20)), bytes.getLong(36));
  }

  private static int checksum(ByteBuffer header) {
    CRC32C crc = new CRC32C();
    crc.update(header.slice(0, HEADER_SIZE - 4));
    return (int) crc.getValue();
  }

  /// Whether a snapshot up to the entry `last` may be written now. False shortly after a failed
  /// attempt.
  boolean isDue(TermIndex last) {
    return last.getIndex() >= nextAttempt;
  }

  /// Writes a snapshot of everything up to the entry `last`.
  void write(Snapshot snapshot, TermIndex last, long hash) throws IOException {
    nextAttempt = last.getIndex() + ENTRIES_AFTER_FAILURE;
    latest =
        new SingleFileSnapshotInfo(
            new FileInfo(write(host, directory(), snapshot, last, hash), null), last);
    nextAttempt = 0;
  }

  static Path write(Host host, Path directory, Snapshot snapshot, TermIndex last, long hash)
      throws IOException {
    Disk disk = host.disk();
    String name =
        String.format(Locale.ROOT, "%020d-%020d%s", last.getIndex(), last.getTerm(), SUFFIX);
    Path unfinished = directory.resolve(name + ".part");
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_SIZE)
            .putInt(MAGIC)
            .putInt(VERSION)
            .putLong(snapshot.offset())
            .putInt(snapshot.epoch())
            .putLong(last.getIndex())
            .putLong(last.getTerm())
            .putLong(hash);
    header.putInt(checksum(header)).flip();
    try {
      write(host, unfinished, header, snapshot);
    } catch (IOException e) {
      try {
        disk.delete(unfinished); // free the space for other files
      } catch (IOException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
    Path path = directory.resolve(name);
    disk.rename(unfinished, path);
    disk.forceDirectory(directory);
    return path;
  }

  private static void write(Host host, Path path, ByteBuffer header, Snapshot snapshot)
      throws IOException {
    try (Disk.File file = host.disk().open(path, Disk.OpenMode.CREATE_IF_MISSING)) {
      file.truncate(0);
      file.write(header, 0);
      long at = HEADER_SIZE;
      for (ByteBuffer batch :
          MetadataBatches.snapshot(snapshot.epoch(), host.clock().wallMs(), snapshot.records())) {
        int size = batch.remaining();
        file.write(batch, at);
        at += size;
      }
      file.force();
    }
  }

  @Override
  public void format() {}

  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
    List<String> names =
        host.disk().list(directory()).stream().filter(name -> name.endsWith(SUFFIX)).toList();
    for (String name : names.subList(0, Math.max(0, names.size() - KEPT))) {
      host.disk().delete(directory().resolve(name));
    }
    for (String name : host.disk().list(directory())) {
      if (name.endsWith(".md5")) {
        host.disk().delete(directory().resolve(name));
      }
    }
  }

  @Override
  public @Nullable File getSnapshotDir() {
    return null;
  }
}
