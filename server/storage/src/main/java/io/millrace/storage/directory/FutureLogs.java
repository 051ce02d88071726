package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The logs that are being moved into a directory from another one of the node (KIP-113). Until it
/// is complete, a copy has a directory `<topic>-<partition>.<unique>-future`, as in Kafka. Then it
/// gets the name of the partition, and replaces the old log.
///
/// Copies left by the previous process are not read. They only show that the log is to be moved
/// here, and copying restarts from the beginning.
final class FutureLogs {
  private final LogHome home;
  private final Path directory;
  private final LogLoader loader;
  private final CancelledMoves cancelled;
  private final Map<TopicPartition, PartitionLog> open = new ConcurrentSkipListMap<>();
  private final Map<TopicPartition, Path> left = new ConcurrentHashMap<>();

  FutureLogs(LogHome home, Path directory, LogLoader loader) {
    this.home = home;
    this.directory = directory;
    this.loader = loader;
    this.cancelled = new CancelledMoves(home, directory);
  }

  CancelledMoves cancelled() {
    return cancelled;
  }

  /// Notes a directory that was found at startup.
  void noteLeft(String name) {
    Path path = directory.resolve(name);
    Optional<TopicPartition> partition = LogNames.future(name);
    Path unwanted = partition.isPresent() ? left.put(partition.get(), path) : path;
    if (unwanted != null) {
      home.deletions().addDirectory(unwanted, 0);
    }
  }

  /// The partitions whose logs were being moved here when the previous process ended.
  List<TopicPartition> left() {
    return List.copyOf(new TreeSet<>(left.keySet()));
  }

  boolean isLeft(TopicPartition partition) {
    return left.containsKey(partition);
  }

  List<PartitionLog> open() {
    return new ArrayList<>(open.values());
  }

  /// Creates an empty copy of a log under a temporary name. Its directory is durable on return,
  /// because the metadata may soon place the replica here. A start after a crash must then find the
  /// unfinished copy.
  PartitionLog create(PartitionLog source) throws IOException {
    home.failure().throwIfHappened();
    discard(source.partition());
    PartitionLog log = loader.createFuture(source.partition(), source.topicId(), source.config());
    try {
      home.names().force();
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
    log.setHighWatermark(source.view()::committedOffset);
    open.put(source.partition(), log);
    return log;
  }

  /// Discards the copy of a log, if there is one.
  void discard(TopicPartition partition) throws IOException {
    Path old = left.remove(partition);
    if (old != null) {
      delete(old, partition);
    }
    PartitionLog log = open.remove(partition);
    if (log != null) {
      log.abandon();
      delete(log.path(), partition);
    }
  }

  /// Renames a directory and then deletes it. Under its old name, a restart would mistake it for a
  /// move to resume.
  private void delete(Path path, TopicPartition partition) throws IOException {
    home.deletions().addDirectory(loader.rename(path, partition, LogNames.DELETED_DIRECTORY), 0);
  }

  /// Gives a complete copy the name of its partition, durably. Returns the state from which to open
  /// it.
  CheckpointedLog complete(PartitionLog log) throws IOException {
    Disk disk = home.host().disk();
    CheckpointedLog state = log.close();
    Path named = directory.resolve(log.partition().toString());
    disk.rename(log.path(), named);
    disk.forceDirectory(directory);
    open.remove(log.partition());
    return state;
  }
}
