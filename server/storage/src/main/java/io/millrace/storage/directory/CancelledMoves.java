package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The moves into a directory that were cancelled so late that the metadata may name it. Each has
/// an empty file. Without that, a start that lacks the source's disk would create the log anew.
final class CancelledMoves {
  private static final Logger LOG = LoggerFactory.getLogger(CancelledMoves.class);

  static final String SUFFIX = ".cancelled-move";

  private final LogHome home;
  private final Path directory;

  /// The files that were found at the start. A running node knows where its logs are.
  private final Set<String> left = ConcurrentHashMap.newKeySet();

  CancelledMoves(LogHome home, Path directory) {
    this.home = home;
    this.directory = directory;
  }

  void noteLeft(String name) {
    left.add(name);
  }

  /// Called before the copy is removed.
  void add(Uuid topicId, TopicPartition partition) throws IOException {
    Disk disk = home.host().disk();
    try {
      disk.open(directory.resolve(name(topicId, partition)), Disk.OpenMode.CREATE_IF_MISSING)
          .close();
      disk.forceDirectory(directory);
    } catch (DiskFullException e) {
      // Only the removal of the copy frees space.
      LOG.warn("Cannot note that the move of {} was cancelled: {}", partition, e.getMessage());
    }
  }

  boolean isLeft(Uuid topicId, TopicPartition partition) {
    return !left.isEmpty() && left.contains(name(topicId, partition));
  }

  /// Called once the metadata no longer name this directory in error.
  void forget(Uuid topicId, TopicPartition partition) {
    if (isLeft(topicId, partition)) {
      left.remove(name(topicId, partition));
      home.deletions().addFile(directory.resolve(name(topicId, partition)), 0);
    }
  }

  private static String name(Uuid topicId, TopicPartition partition) {
    return topicId + "-" + partition.partition() + SUFFIX;
  }
}
