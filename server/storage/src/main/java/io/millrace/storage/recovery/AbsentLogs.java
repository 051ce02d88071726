package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DamageMark;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.producer.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Finds the logs that have entries in a journal but no directory, and that the broker has not
/// removed itself. When it does, it renames the directory and then invalidates the entries.
///
/// @param siblings the node's other log directories
record AbsentLogs(
    Disk disk, Path directory, DirectoryCheckpoint.Content checkpoint, List<Path> siblings) {
  private static final List<String> SUFFIXES =
      List.of(LogNames.DELETED_DIRECTORY, LogNames.TRASH_DIRECTORY);

  /// Returns the logs that are nowhere. Throws a [LogDirectoryException] if one was or may have
  /// been moved to a sibling, where it would continue without its last records.
  ///
  /// @param entries the last entry of each log that has valid ones
  List<String> find(SortedMap<String, JournalFile.LastEntry> entries) throws IOException {
    Set<String> names = new HashSet<>(disk.list(directory));
    Set<TopicPartition> checkpointed = partitionsOf(checkpoint);
    List<String> absent = new ArrayList<>();
    for (Map.Entry<String, JournalFile.LastEntry> each : entries.entrySet()) {
      TopicPartition partition = LogNames.partition(each.getKey()).orElse(null);
      if (partition == null || mayExist(each.getKey())) {
        continue;
      }
      // Earlier versions leave the entries valid, and so does a full disk.
      boolean wasDropped =
          !checkpointed.contains(partition)
              && each.getValue().header().checkpointGeneration() + 1 < checkpoint.generation();
      if (!wasDropped
          && !checkDeparture(partition, each.getValue().place(), wasRenamed(partition, names))) {
        absent.add(each.getKey());
      }
    }
    return absent;
  }

  /// Leaves an empty, damaged log for each of these that the checkpoint lacks. It would otherwise
  /// be created as a new one, and might lead.
  void markDamaged(List<String> logs) throws IOException {
    Set<TopicPartition> checkpointed = logs.isEmpty() ? Set.of() : partitionsOf(checkpoint);
    for (String name : logs) {
      if (!checkpointed.contains(LogNames.partition(name).orElseThrow())) {
        disk.createDirectories(directory.resolve(name));
        new DamageMark(0, LogRecovery.MAX_SINCE_CHECKPOINT).write(disk, directory.resolve(name));
      }
    }
  }

  private boolean mayExist(String log) {
    try {
      return disk.exists(directory.resolve(log));
    } catch (IOException e) {
      return true; // The replay either writes to it, or fails and keeps the journal.
    }
  }

  private static boolean wasRenamed(TopicPartition partition, Set<String> names) {
    return SUFFIXES.stream()
        .anyMatch(
            suffix ->
                names.stream()
                    .anyMatch(
                        name ->
                            name.endsWith(suffix)
                                && LogNames.isDeparting(name, partition, suffix)));
  }

  /// Returns whether the broker has removed the log, or has put it into a sibling. A renamed
  /// directory and a sibling's checkpoint may both be from an earlier move, so the records count
  /// most.
  private boolean checkDeparture(
      TopicPartition partition, JournalFrame.Place last, boolean wasRenamed)
      throws LogDirectoryException {
    for (Path sibling : siblings) {
      try {
        if (!disk.exists(sibling.resolve(partition.toString()))) {
          if (!disk.exists(sibling.resolve(LogNames.IDENTITY_FILE))) {
            throw new IOException("it has no " + LogNames.IDENTITY_FILE + ", and may be unmounted");
          }
          continue;
        }
        if ((wasRenamed || isCheckpointedIn(sibling, partition))
            && !endsBefore(sibling, partition, last)) {
          return true;
        }
      } catch (IOException e) {
        if (wasRenamed) {
          continue;
        }
        throw new LogDirectoryException(
            "%s is missing in %s, whose journal has its last records. It may have been moved to %s, which cannot be read (%s). Mount or repair that disk. To start without these records, remove it from log.dirs"
                .formatted(partition, directory, sibling, e.getMessage()));
      }
      throw new LogDirectoryException(
          "%s was moved to %s after an unclean stop, but its last records are in the journal of %s. Move it back, start the node and stop it cleanly. Then it can be moved"
              .formatted(partition, sibling, directory));
    }
    return wasRenamed;
  }

  private boolean isCheckpointedIn(Path sibling, TopicPartition partition) throws IOException {
    return DirectoryCheckpoint.read(disk, sibling)
        .filter(content -> partitionsOf(content).contains(partition))
        .isPresent();
  }

  private boolean endsBefore(Path sibling, TopicPartition partition, JournalFrame.Place last)
      throws IOException {
    Path log = sibling.resolve(partition.toString());
    Optional<Uuid> id = PartitionMetadata.read(disk, log);
    boolean isOtherTopic =
        checkpoint.logs().stream()
            .anyMatch(
                each ->
                    each.partition().equals(partition) && !id.equals(Optional.of(each.topicId())));
    LogFiles files = LogFiles.listed(disk, log);
    return !isOtherTopic
        && !last.isInvalidation()
        && !files.segments().isEmpty()
        && files.segments().getLast() == last.baseOffset()
        && files.segmentSize(last.baseOffset()) < last.position() + last.size();
  }

  private static Set<TopicPartition> partitionsOf(DirectoryCheckpoint.Content content) {
    return content.logs().stream().map(CheckpointedLog::partition).collect(Collectors.toSet());
  }
}
