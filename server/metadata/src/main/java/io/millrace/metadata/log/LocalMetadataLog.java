package io.millrace.metadata.log;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.LostWrites;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.TornWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The metadata log of a single-node cluster: files in directory `__cluster_metadata-0` of the log
/// directory, in Kafka's format, so that `kafka-dump-log --cluster-metadata-decoder` can read them.
///
/// `<base offset>.log` holds record batches, one per append. An append is fsynced before it counts
/// as committed and before the next one starts. So a crash leaves at most one incomplete batch, at
/// the end. `<end offset>-<epoch>.checkpoint` is a snapshot of everything below its end offset. A
/// file with that name is complete, because it is written and fsynced under another name first.
/// After a snapshot the log continues in a new file, and older files are deleted.
///
/// The recovery cases at startup:
///
/// - A: There are no files. The log starts empty.
/// - B: The last log file ends with a partial batch, from an interrupted append that was never
///   acknowledged. It is truncated.
/// - C: The log is damaged: a complete batch is corrupt, an invalid batch is followed by an intact
///   one or is not in the last file, offsets are not contiguous, or the log ends before its
///   [EndNote]. The node does not start.
/// - D: The log begins after the end of the snapshot or, without a snapshot, after offset 0. A file
///   is missing. The node does not start.
/// - E: The snapshot is damaged or has no footer. The node does not start.
/// - F: There is an unfinished snapshot, or there are files older than the snapshot. They are
///   deleted.
///
/// The log is fsynced after it is read and before it is used, because after a crash it may have
/// been only in the page cache. Each start begins a new leader epoch. A failed write or fsync is
/// fatal: the log refuses all later appends. The exception is a full disk: nothing is lost, and the
/// next append may succeed.
public final class LocalMetadataLog implements MetadataLog {
  /// The name of the directory, which looks like a partition's.
  public static final TopicPartition PARTITION = new TopicPartition(TopicNames.CLUSTER_METADATA, 0);

  private static final String LOG_SUFFIX = ".log";
  private static final String SNAPSHOT_SUFFIX = ".checkpoint";
  private static final String SET_ASIDE_SUFFIX = ".before-quorum";
  private static final String UNFINISHED_SUFFIX = ".checkpoint.part";

  private final Quorum.Voter self;
  private final Disk disk;
  private final Clock clock;
  private final Path logDirectory;
  private final Path directory;
  private final long bytesBetweenSnapshots;
  private final EndNote endNote;

  private Disk.@Nullable File file;
  private @Nullable Follower follower;
  private long position;
  private volatile long nextOffset;
  private volatile int epoch;
  private long bytesSinceSnapshot;
  private boolean isFailed;

  /// Whether the file may end with a partial batch, because the disk was full.
  private boolean isTooLong;

  /// Creates a log that no other node follows.
  public LocalMetadataLog(int nodeId, Host host, Path logDirectory, long bytesBetweenSnapshots) {
    this(Quorum.Voter.withoutAddress(nodeId), host, logDirectory, bytesBetweenSnapshots);
  }

  /// Creates a log, which is read by [#follow].
  ///
  /// @param self this node, which always leads, with the address where others can follow
  /// @param logDirectory the log directory, which this process has locked
  /// @param bytesBetweenSnapshots the bytes of log after which an append first writes a snapshot,
  ///   at least 1
  public LocalMetadataLog(
      Quorum.Voter self, Host host, Path logDirectory, long bytesBetweenSnapshots) {
    this.self = self;
    this.disk = host.disk();
    this.clock = host.clock();
    this.logDirectory = logDirectory;
    this.directory = logDirectory.resolve(PARTITION.toString());
    this.bytesBetweenSnapshots = bytesBetweenSnapshots;
    this.endNote = new EndNote(disk, directory);
  }

  /// Whether this log directory holds a single-node metadata log.
  public static boolean exists(Host host, Path logDirectory) throws IOException {
    return host.disk().exists(logDirectory.resolve(PARTITION.toString()));
  }

  /// Renames the log, if it still exists, after the node has moved its metadata into a quorum. This
  /// prevents starting from it again.
  public static void setAside(Host host, Path logDirectory) throws IOException {
    if (exists(host, logDirectory)) {
      host.disk()
          .rename(
              logDirectory.resolve(PARTITION.toString()),
              logDirectory.resolve(PARTITION + SET_ASIDE_SUFFIX));
      host.disk().forceDirectory(logDirectory);
    }
  }

  @Override
  public void follow(Follower newFollower) throws IOException {
    follower = newFollower;
    disk.createDirectories(directory);
    List<Long> logs = new ArrayList<>();
    List<String> snapshots = new ArrayList<>();
    for (String name : disk.list(directory)) {
      if (name.endsWith(UNFINISHED_SUFFIX)) {
        disk.delete(directory.resolve(name)); // F
      } else if (name.matches("\\d{20}\\.log")) {
        logs.add(Long.parseLong(name.substring(0, 20)));
      } else if (name.matches("\\d{20}-\\d{10}\\.checkpoint")) {
        snapshots.add(name);
      }
    }
    // The last process may have ended before it made a new name durable.
    disk.forceDirectory(directory);
    if (logs.isEmpty() && snapshots.isEmpty()) {
      // The directory is new too. Without this, a crash could lose it with everything in it.
      disk.forceDirectory(logDirectory);
    }
    if (!snapshots.isEmpty()) {
      loadSnapshot(snapshots.getLast());
    }
    long snapshotEnd = nextOffset;
    loadLogs(logs);
    deleteOlder(logs, snapshots, snapshotEnd);
    int leading = epoch + 1;
    epoch = leading;
    newFollower.onLeading(leading);
  }

  private void loadSnapshot(String name) throws IOException {
    Path path = directory.resolve(name);
    long end = Long.parseLong(name.substring(0, 20));
    int snapshotEpoch = Integer.parseInt(name.substring(21, 31));
    List<MetadataRecord> records = MetadataBatches.readSnapshot(path, readAll(path)); // E
    nextOffset = end;
    epoch = snapshotEpoch;
    Objects.requireNonNull(follower).onSnapshot(end - 1, snapshotEpoch, records);
  }

  private void loadLogs(List<Long> baseOffsets) throws IOException {
    long snapshotEnd = nextOffset;
    if (!baseOffsets.isEmpty() && baseOffsets.getFirst() > snapshotEnd) {
      throw new MetadataLogException( // D
          "%s: the records from offset %d to %d are missing. Restore the files from a copy of the"
                  .formatted(directory, snapshotEnd, baseOffsets.getFirst() - 1)
              + " directory");
    }
    long next = baseOffsets.isEmpty() ? snapshotEnd : baseOffsets.getFirst();
    for (int i = 0; i < baseOffsets.size(); i++) {
      if (baseOffsets.get(i) != next) {
        throw damaged(logPath(baseOffsets.get(i)), 0, "begins at the wrong offset");
      }
      boolean isLast = i == baseOffsets.size() - 1;
      next = loadLog(baseOffsets.get(i), isLast, snapshotEnd);
    }
    if (baseOffsets.isEmpty()) {
      endNote.check(snapshotEnd); // C
    }
    if (baseOffsets.isEmpty() || next < snapshotEnd) {
      closeFile();
      openNewFile(snapshotEnd); // A, or the snapshot covers the whole log
    } else {
      nextOffset = next;
    }
  }

  /// Reads one log file. Returns the offset after its last record.
  private long loadLog(long baseOffset, boolean isLast, long snapshotEnd) throws IOException {
    Path path = logPath(baseOffset);
    ByteBuffer bytes = readAll(path);
    BatchCursor batches = RecordBatches.over(bytes);
    long next = baseOffset;
    int end = 0;
    while (batches.next() && batches.isCrcValid()) {
      if (batches.baseOffset() != next) {
        throw damaged(path, end, "offset " + batches.baseOffset() + " follows " + next); // C
      }
      next = batches.nextOffset();
      epoch = Math.max(epoch, batches.partitionLeaderEpoch());
      if (batches.baseOffset() >= snapshotEnd) {
        Objects.requireNonNull(follower)
            .onCommitted(
                batches.baseOffset(),
                batches.partitionLeaderEpoch(),
                MetadataBatches.records(path, batches));
        bytesSinceSnapshot += batches.sizeInBytes();
      }
      end = batches.position() + batches.sizeInBytes();
    }
    if (end < bytes.limit()) {
      if (!isLast || hasBatchAfter(bytes, end, next)) {
        throw damaged(path, end, "an intact batch follows"); // C
      }
      if (TornWrite.isWholeBatch(bytes, end)) {
        throw damaged(path, end, "the last batch was written whole, and has changed"); // C
      }
    }
    if (isLast) {
      endNote.check(Math.max(next, snapshotEnd)); // C
      var _ = LostWrites.rewrite(disk, path, 0, end);
      Disk.File opened = disk.open(path, Disk.OpenMode.EXISTING);
      if (end < bytes.limit()) {
        opened.truncate(end); // B
      }
      opened.force();
      file = opened;
      position = end;
    }
    return next;
  }

  private static MetadataLogException damaged(Path path, long at, String how) {
    return new MetadataLogException(
        "%s is damaged at byte %d (%s). Restore the file from a copy of the directory"
            .formatted(path, at, how));
  }

  /// Whether there is an intact batch with a later offset anywhere after `from`.
  private static boolean hasBatchAfter(ByteBuffer bytes, int from, long nextOffset) {
    BatchCursor cursor = RecordBatches.over(bytes);
    for (int at = from + 1; at <= bytes.limit() - RecordBatches.HEADER_SIZE; at++) {
      long offset = bytes.getLong(at);
      if (offset >= nextOffset && offset < nextOffset + Integer.MAX_VALUE) {
        if (cursor.moveTo(at) == BatchStatus.COMPLETE && cursor.isCrcValid()) {
          return true;
        }
      }
    }
    return false;
  }

  private void deleteOlder(List<Long> logs, List<String> snapshots, long snapshotEnd)
      throws IOException {
    for (String name : snapshots.subList(0, Math.max(0, snapshots.size() - 1))) {
      disk.delete(directory.resolve(name)); // F
    }
    for (int i = 0; i + 1 < logs.size(); i++) {
      if (logs.get(i + 1) <= snapshotEnd) {
        disk.delete(logPath(logs.get(i))); // F
      }
    }
  }

  @Override
  public long append(int appendEpoch, List<MetadataRecord> records)
      throws IOException, NotLeaderException {
    if (appendEpoch != epoch) {
      throw new NotLeaderException("this node leads in epoch " + epoch + ", not in " + appendEpoch);
    }
    if (bytesSinceSnapshot >= bytesBetweenSnapshots) {
      // Snapshot before appending, so that if the snapshot fails, the records are certainly not
      // written.
      writeSnapshotIfPossible(Objects.requireNonNull(follower).snapshot());
    }
    long baseOffset = nextOffset;
    ByteBuffer batch = MetadataBatches.batch(baseOffset, appendEpoch, clock.wallMs(), records);
    int size = batch.remaining();
    write(batch, baseOffset + records.size());
    position += size;
    bytesSinceSnapshot += size;
    nextOffset = baseOffset + records.size();
    Objects.requireNonNull(follower).onCommitted(baseOffset, appendEpoch, records);
    return nextOffset - 1;
  }

  private void write(ByteBuffer batch, long endOffset) throws IOException {
    if (isFailed) {
      throw new IOException("an earlier write to " + directory + " failed");
    }
    Disk.File current = Objects.requireNonNull(file, "follow comes before append");
    isFailed = true;
    try {
      if (isTooLong) {
        current.truncate(position);
      }
      isTooLong = true;
      current.write(batch, position);
      isTooLong = false;
    } catch (DiskFullException e) {
      isFailed = false;
      throw e;
    }
    current.force();
    endNote.write(endOffset);
    isFailed = false;
  }

  @Override
  public Quorum quorum() {
    return new SingleVoter(self, () -> new SingleVoter.Position(epoch, nextOffset));
  }

  /// If the disk is too full for a snapshot, the log continues without it, and the next one is due
  /// after the usual number of bytes.
  private void writeSnapshotIfPossible(Snapshot taken) throws IOException {
    try {
      writeSnapshot(taken);
    } catch (DiskFullException e) {
      bytesSinceSnapshot = 0;
      for (String name : disk.list(directory)) {
        if (name.endsWith(UNFINISHED_SUFFIX)) {
          disk.delete(directory.resolve(name));
        }
      }
    }
  }

  private void writeSnapshot(Snapshot taken) throws IOException {
    String name =
        padded(taken.offset() + 1, 20) + "-" + padded(taken.epoch(), 10) + SNAPSHOT_SUFFIX;
    Path unfinished = directory.resolve(name + ".part");
    try (Disk.File snapshot = disk.open(unfinished, Disk.OpenMode.CREATE_IF_MISSING)) {
      snapshot.truncate(0);
      long at = 0;
      for (ByteBuffer batch :
          MetadataBatches.snapshot(taken.epoch(), clock.wallMs(), taken.records())) {
        int size = batch.remaining();
        snapshot.write(batch, at);
        at += size;
      }
      snapshot.force();
    }
    disk.rename(unfinished, directory.resolve(name));
    disk.forceDirectory(directory);
    Disk.@Nullable File before = file;
    openNewFile(nextOffset);
    if (before != null) {
      before.close();
    }
    bytesSinceSnapshot = 0;
    for (String other : disk.list(directory)) {
      boolean isOlder =
          (other.endsWith(SNAPSHOT_SUFFIX) && other.compareTo(name) < 0)
              || (other.endsWith(LOG_SUFFIX) && other.compareTo(logName(nextOffset)) < 0);
      if (isOlder) {
        disk.delete(directory.resolve(other));
      }
    }
  }

  private void openNewFile(long baseOffset) throws IOException {
    Disk.File opened = disk.open(logPath(baseOffset), Disk.OpenMode.CREATE_IF_MISSING);
    opened.force();
    disk.forceDirectory(directory);
    file = opened;
    position = opened.size();
    nextOffset = baseOffset;
  }

  private ByteBuffer readAll(Path path) throws IOException {
    try (Disk.File opened = disk.openReadOnly(path)) {
      long size = opened.size();
      if (size > Integer.MAX_VALUE) {
        throw new IOException(path + " has " + size + " bytes: too many for a file of metadata");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      opened.read(bytes, 0);
      return bytes.flip();
    }
  }

  private Path logPath(long baseOffset) {
    return directory.resolve(logName(baseOffset));
  }

  private static String logName(long baseOffset) {
    return padded(baseOffset, 20) + LOG_SUFFIX;
  }

  private static String padded(long number, int digits) {
    String text = Long.toString(number);
    return "0".repeat(digits - text.length()) + text;
  }

  private void closeFile() throws IOException {
    Disk.@Nullable File open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    try (endNote) {
      closeFile();
    }
  }
}
