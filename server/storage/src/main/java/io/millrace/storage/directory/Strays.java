package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.producer.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partition directories that were set aside as `-stray` because no topic owned them. A stray
/// is restored if its topic reappears: the metadata may have been wrong for a while.
///
/// A stray has its own checkpoint, so that it keeps its log start offset.
final class Strays {
  private static final Logger LOG = LoggerFactory.getLogger(Strays.class);

  private final Disk disk;
  private final Path directory;

  /// The directory names of the strays, by partition.
  private final Map<TopicPartition, List<String>> names = new ConcurrentHashMap<>();

  Strays(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  void note(String name) {
    LogNames.departed(name, LogNames.STRAY_DIRECTORY)
        .ifPresent(
            partition ->
                names.computeIfAbsent(partition, _ -> new CopyOnWriteArrayList<>()).add(name));
  }

  /// Notes a directory that was just renamed, with its state in the last checkpoint.
  void add(Path stray, @Nullable CheckpointedLog state) throws IOException {
    note(String.valueOf(stray.getFileName()));
    if (state != null) {
      try {
        DirectoryCheckpoint.writeLazily(disk, stray, state.inexact());
      } catch (DiskFullException e) {
        LOG.debug("no space for the checkpoint of {}", stray, e);
      }
    }
  }

  /// The stray of a partition with this topic id. If there are several, the largest one.
  Optional<Path> find(TopicPartition partition, Uuid topicId) throws IOException {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String suffix = LogNames.STRAY_DIRECTORY;
    TopicPartition named =
        LogNames.departed(LogNames.departing(partition, 0, 0, suffix), suffix).orElseThrow();
    Optional<Path> found = Optional.empty();
    long largest = 0;
    for (String name : names.getOrDefault(named, List.of())) {
      Path stray = directory.resolve(name);
      // A stray that was restored, or deleted by an operator, has no topic id.
      if (PartitionMetadata.read(disk, stray).filter(topicId::equals).isPresent()) {
        long bytes = segmentBytes(disk, stray);
        found = bytes > largest ? Optional.of(stray) : found;
        largest = Math.max(largest, bytes);
      }
    }
    return found;
  }

  /// Whether the directory of a partition has never held a record.
  static boolean isUnused(Disk disk, Path log) throws IOException {
    return LogFiles.listed(disk, log).segments().stream().allMatch(offset -> offset == 0)
        && segmentBytes(disk, log) == 0;
  }

  static long segmentBytes(Disk disk, Path log) throws IOException {
    LogFiles files = LogFiles.listed(disk, log);
    long bytes = 0;
    for (long offset : files.segments()) {
      bytes += files.segmentSize(offset);
    }
    return bytes;
  }

  /// Renames a stray back to `path`, the directory of its partition. Returns its state, if it has
  /// one.
  @Nullable CheckpointedLog bringBack(Path stray, Path path) throws IOException {
    Optional<DirectoryCheckpoint.Content> kept = DirectoryCheckpoint.read(disk, stray);
    disk.rename(stray, path);
    disk.delete(path.resolve(DirectoryCheckpoint.FILE));
    disk.forceDirectory(directory);
    LOG.warn("{} is {} again: its topic is back", stray.getFileName(), path.getFileName());
    return kept.flatMap(content -> content.logs().stream().findFirst()).orElse(null);
  }
}
