package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.SwapMark;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs of deleted topics that a directory keeps for an undelete. Each is closed, has its own
/// checkpoint, and is named `<topic>-<partition>.<topic id in hex>-trash`.
///
/// One task at a time changes a log; any task may read.
public final class DeletedLogs {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedLogs.class);
  private static final String SUFFIX = LogNames.TRASH_DIRECTORY;

  private final LogHome home;
  private final Disk disk;
  private final Path directory;
  private final LogLoader loader;
  private final RollbackMark rollback;
  private final Map<Key, Path> paths =
      new ConcurrentSkipListMap<>(
          Comparator.comparing(Key::topicId).thenComparingInt(Key::partition));

  /// The sizes of the logs that have been measured.
  private final Map<Path, Long> sizes = new ConcurrentSkipListMap<>();

  /// The sizes of the logs whose files are being removed.
  private final Map<Path, Long> leaving = new ConcurrentSkipListMap<>();

  /// Identifies a kept log.
  public record Key(Uuid topicId, int partition) {}

  /// A kept log that has all its files.
  ///
  /// @param isSealed whether it was open until the deletion, and was closed cleanly
  /// @param leaderEpoch the latest one; -1 if it is unknown
  /// @param endOffset -1 if it is unknown
  /// @param highWatermark -1 if it is unknown
  public record Intact(boolean isSealed, int leaderEpoch, long endOffset, long highWatermark) {
    public Intact(boolean isSealed, int leaderEpoch, long endOffset) {
      this(isSealed, leaderEpoch, endOffset, -1);
    }
  }

  DeletedLogs(LogHome home, Path directory, LogLoader loader, RollbackMark rollback) {
    this.home = home;
    this.disk = home.host().disk();
    this.directory = directory;
    this.loader = loader;
    this.rollback = rollback;
  }

  /// Notes a directory that was found at startup.
  void note(String name) {
    Optional<TopicPartition> partition = LogNames.departed(name, SUFFIX);
    if (partition.isPresent()) {
      Uuid id = new Uuid(LogNames.firstUnique(name, SUFFIX), LogNames.secondUnique(name, SUFFIX));
      paths.put(new Key(id, partition.get().partition()), directory.resolve(name));
    }
  }

  /// The logs that are kept, by topic id and partition.
  public List<Key> all() {
    return List.copyOf(paths.keySet());
  }

  /// Keeps a log, and frees its name. `open` is null if the log was not opened.
  void add(TopicPartition partition, Uuid topicId, @Nullable PartitionLog open) throws IOException {
    loader.prepare(); // the journal may hold its last records, and finds it only by this name
    CheckpointedLog known = home.checkpoints().state(partition);
    CheckpointedLog state = open != null ? open.close() : known == null ? null : known.inexact();
    Path path = directory.resolve(partition.toString());
    if (state != null && state.offsets().end() == 0) {
      // No flush has made its segment's name durable, and a log without one counts as damaged.
      // If a power loss undoes the rename, only its own name and topic id tell whose log it is.
      PartitionMetadata.force(disk, path);
      disk.forceDirectory(path);
      home.names().force();
    }
    if (state == null) {
      disk.delete(path.resolve(DirectoryCheckpoint.FILE));
    } else if (hidesRecords(state)) {
      DirectoryCheckpoint.write(disk, path, 0, List.of(state));
    } else {
      DirectoryCheckpoint.writeLazily(disk, path, state);
    }
    Key key = new Key(topicId, partition.partition());
    remove(key);
    Path kept =
        directory.resolve(
            LogNames.departing(
                partition, topicId.mostSignificantBits(), topicId.leastSignificantBits(), SUFFIX));
    disk.rename(path, kept);
    loader.forgetDeparted(partition);
    paths.put(key, kept);
    home.checkpoints().noteGone(partition);
  }

  /// Whether deleted records would reappear if this state were lost.
  private static boolean hidesRecords(CheckpointedLog state) {
    return !state.segments().isEmpty()
        && state.offsets().start() > state.segments().getFirst().baseOffset();
  }

  /// Gives a kept log the name of `partition`, so that it can be opened. Does nothing if there is
  /// no such log.
  public void bringBack(TopicPartition partition, Uuid topicId) throws IOException {
    Key key = new Key(topicId, partition.partition());
    Path kept = paths.get(key);
    if (kept == null) {
      return;
    }
    home.failure().throwIfHappened();
    loader.prepare();
    if (!disk.exists(kept)) {
      forget(key);
      return;
    }
    Path path = directory.resolve(partition.toString());
    Checkpoints checkpoints = home.checkpoints();
    if (disk.exists(path)) {
      loader.setAside(partition, "topic " + topicId + " was undeleted under its name");
    }
    if (checkpoints.state(partition) != null) {
      checkpoints.noteGone(partition);
    }
    checkpoints.forgetGone(partition);
    home.flusher().forget(path);
    Optional<CheckpointedLog> state = stateOf(kept);
    state.ifPresent(each -> checkpoints.put(each.renamed(partition).inexact()));
    if (state.filter(DeletedLogs::hidesRecords).isPresent()) {
      checkpoints.write();
    }
    disk.rename(kept, path);
    forget(key);
    disk.delete(path.resolve(DirectoryCheckpoint.FILE));
    disk.delete(path.resolve(RollbackMark.FILE));
    disk.forceDirectory(directory);
  }

  private Optional<CheckpointedLog> stateOf(Path kept) throws IOException {
    return DirectoryCheckpoint.read(disk, kept).flatMap(each -> each.logs().stream().findFirst());
  }

  private void forget(Key key) {
    Path kept = paths.remove(key);
    if (kept != null) {
      sizes.remove(kept);
    }
  }

  /// Removes a kept log, if there is one. Its files are removed in the background.
  public void remove(Key key) throws IOException {
    Path kept = paths.get(key);
    if (kept == null) {
      return;
    }
    home.failure().throwIfHappened();
    if (disk.exists(kept)) {
      try {
        Path renamed = loader.rename(kept, partitionOf(kept), LogNames.DELETED_DIRECTORY);
        leaving.put(renamed, sizes.getOrDefault(kept, 0L));
        home.deletions().addDirectory(renamed, 0);
      } catch (DiskFullException e) {
        Deletions.remove(disk, kept);
      }
    }
    forget(key);
  }

  /// Turns a kept log into a stray, which only an operator deletes.
  public void setAside(Key key, String why) throws IOException {
    Path kept = paths.get(key);
    if (kept != null && disk.exists(kept)) {
      home.failure().throwIfHappened();
      loader.setAside(kept, partitionOf(kept), null, why);
    }
    forget(key);
  }

  private static TopicPartition partitionOf(Path kept) {
    return LogNames.departed(String.valueOf(kept.getFileName()), SUFFIX).orElseThrow();
  }

  /// Marks all logs, once, if the directory was rolled back. Unlike a replica, they cannot catch
  /// up. Even one that was closed cleanly may be from an earlier deletion of its topic.
  public void markIfRolledBack() throws IOException {
    if (rollback.isDueInTrash()) {
      for (Path kept : paths.values()) {
        if (disk.exists(kept)) {
          disk.open(kept.resolve(RollbackMark.FILE), Disk.OpenMode.CREATE_IF_MISSING).close();
          disk.forceDirectory(kept);
        }
      }
      rollback.notePassedOn();
    }
  }

  /// The mark of a kept log that comes from an older copy of its disk, and so may lack records.
  public Optional<Path> rollbackMark(Key key) throws IOException {
    Path kept = paths.get(key);
    Path mark = kept == null ? null : kept.resolve(RollbackMark.FILE);
    return mark != null && (rollback.isDueInTrash() || disk.exists(mark))
        ? Optional.of(mark)
        : Optional.empty();
  }

  /// Checks a kept log against its checkpoint. Empty if there is no such log, or if it lacks data.
  public Optional<Intact> inspect(Key key) throws IOException {
    Path kept = paths.get(key);
    if (kept == null || !disk.exists(kept) || disk.exists(kept.resolve(LogNames.DAMAGED))) {
      return Optional.empty();
    }
    LogFiles files = LogFiles.listed(disk, kept);
    Optional<CheckpointedLog> state = stateOf(kept);
    if (state.isEmpty()
        || SwapMark.isIn(disk, kept)
        || disk.exists(kept.resolve(LogNames.BEING_TRUNCATED))) {
      // Only recovery can tell what it holds.
      return files.segments().isEmpty() ? Optional.empty() : Optional.of(scan(kept, files));
    }
    Set<Long> present = new TreeSet<>(files.segments());
    for (SegmentState segment : state.get().segments()) {
      long size =
          present.contains(segment.baseOffset()) ? files.segmentSize(segment.baseOffset()) : 0;
      if (size < segment.sizeInBytes()) {
        LOG.warn("{} lacks all or part of segment {}", kept, segment.baseOffset());
        return Optional.empty();
      }
    }
    CheckpointedLog known = state.get();
    Intact found =
        known.isExact()
            ? new Intact(true, known.epochs().latestEpoch(), known.offsets().end())
            : scan(kept, files);
    return Optional.of(
        new Intact(
            found.isSealed, found.leaderEpoch, found.endOffset, known.offsets().highWatermark()));
  }

  /// Finds the end of a log in its batches. By their checkpoints, an old copy of a disk may look
  /// longer than a complete log.
  private Intact scan(Path kept, LogFiles files) throws IOException {
    TreeSet<Long> bases = new TreeSet<>(files.segments());
    for (long base : bases.descendingSet()) {
      try (Disk.File file = disk.openReadOnly(kept.resolve(LogNames.file(base, LogNames.LOG)))) {
        int size = (int) file.size();
        int[] epoch = {-1};
        SegmentScanner scanner = new SegmentScanner(file, size);
        int end =
            scanner.scan(
                0,
                size,
                base,
                false,
                (window, at, _, _) -> {
                  epoch[0] = BatchHeader.leaderEpoch(window, at);
                  return true;
                });
        if (end > 0) {
          return new Intact(false, epoch[0], scanner.expectedOffset());
        }
      }
    }
    return new Intact(false, -1, bases.isEmpty() ? -1 : bases.last());
  }

  /// Measures the logs that are new, and returns the bytes of each topic.
  public Map<Uuid, Long> measure() throws IOException {
    Map<Uuid, Long> bytes = new TreeMap<>();
    for (Map.Entry<Key, Path> each : paths.entrySet()) {
      Long size = sizes.get(each.getValue());
      if (size == null) {
        try {
          size = Strays.segmentBytes(disk, each.getValue());
        } catch (NoSuchFileException e) {
          size = 0L; // it was removed or brought back meanwhile
        }
        sizes.put(each.getValue(), size);
      }
      bytes.merge(each.getKey().topicId(), size, Long::sum);
    }
    sizes.keySet().retainAll(new TreeSet<>(paths.values()));
    return bytes;
  }

  /// The size of the logs that have been measured.
  public long bytes() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  boolean isEmpty() {
    return paths.isEmpty();
  }

  /// The bytes that the disk will still lack once the files of removed logs are gone.
  public long missingBytes() throws IOException {
    long freed = 0;
    for (Map.Entry<Path, Long> each : List.copyOf(leaving.entrySet())) {
      if (disk.exists(each.getKey())) {
        freed += each.getValue();
      } else {
        leaving.remove(each.getKey());
      }
    }
    if (home.reserve().missingBytes() > 0) {
      home.reserve().review();
    }
    return home.reserve().missingBytes() - freed;
  }
}
