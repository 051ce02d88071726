package io.millrace.cli.stored;

import io.millrace.host.Disk;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.ImageReader;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.quorum.QuorumSettings;
import io.millrace.quorum.StoppedVoter;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.MetaProperties;
import io.millrace.storage.offline.LogInspection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The directories of a stopped Millrace node, locked and open for reading.
///
/// The first directory says which node it is. One of another node may supply the metadata, which a
/// broker does not store unless it is a controller too.
final class StoppedNode implements Closeable {
  private record Directory(LogInspection files, Uuid id, Set<TopicPartition> partitions) {}

  private final List<Closeable> opened = new ArrayList<>();
  private final List<Directory> own = new ArrayList<>();
  private final List<Directory> ofOthers = new ArrayList<>();

  /// Opens a directory. Throws `IOException` with a message for the user if it cannot be used.
  void add(Path path) throws IOException {
    StoppedDirectory stopped = StoppedDirectory.at(path.toString());
    opened.add(stopped);
    LogInspection files = stopped.inspect();
    opened.add(files);
    LogInspection.State state = files.state();
    if (state.isKafkas() || stopped.partition().isPresent()) {
      throw new IOException(
          path + " is no log directory of Millrace: name a directory of its log.dirs");
    }
    Disk disk = StoppedDirectory.host().disk();
    KafkaDirectory.refuse(disk, List.of(path));
    if (!state.problems().isEmpty()) {
      throw new IOException(
          state.problems().getFirst()
              + ". Export when the node has started again, and was stopped");
    }
    if (!own.isEmpty() && !state.clusterId().equals(clusterId())) {
      throw new IOException(
          "%s belongs to cluster %s, not to %s: name the directories of one node"
              .formatted(path, state.clusterId(), clusterId()));
    }
    Uuid id = MetaProperties.read(disk, path).orElseThrow().directoryId();
    (own.isEmpty() || state.nodeId() == id() ? own : ofOthers)
        .add(new Directory(files, id, files.partitions()));
  }

  int id() {
    return own.getFirst().files().state().nodeId();
  }

  String clusterId() {
    return own.getFirst().files().state().clusterId();
  }

  /// The id of the first directory.
  Uuid directoryId() {
    return own.getFirst().id();
  }

  ClusterImage readMetadata() throws IOException {
    Directory directory =
        Stream.concat(own.stream(), ofOthers.stream())
            .filter(
                each ->
                    Files.exists(quorumIn(each))
                        || each.partitions().contains(LocalMetadataLog.PARTITION))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "none of these directories has the metadata: add the metadata.log.dir of this node, or of a stopped controller, with another --from"));
    for (Directory other : ofOthers) {
      if (!other.equals(directory)) {
        throw new IOException(
            "%s belongs to node %d, not to %d: name the directories of one broker, and then a controller's if they lack the metadata"
                .formatted(other.files().path(), other.files().state().nodeId(), id()));
      }
    }
    LogInspection files = directory.files();
    ImageReader reader = new ImageReader();
    if (Files.exists(quorumIn(directory))) {
      StoppedVoter.read(files.trial(), quorumIn(directory), clusterId(), reader);
    } else {
      try (LocalMetadataLog log =
          new LocalMetadataLog(id(), files.trial(), files.path(), Long.MAX_VALUE)) {
        log.follow(reader);
      }
    }
    return reader.image();
  }

  private static Path quorumIn(Directory directory) {
    return directory.files().path().resolve(QuorumSettings.DIRECTORY);
  }

  /// Finds the directory with a log. An interrupted move leaves it in two, and the one that the
  /// metadata have `assigned` counts.
  LogInspection locate(TopicPartition partition, Uuid assigned) throws IOException {
    return own.stream()
        .filter(each -> assigned.isZero() || each.id().equals(assigned))
        .filter(each -> each.partitions().contains(partition))
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "the log of %s is in none of these directories: name every directory of log.dirs, each with --from. If you have, start the node once, and stop it"
                        .formatted(partition)))
        .files();
  }

  @Override
  public void close() {
    for (Closeable each : opened.reversed()) {
      try {
        each.close();
      } catch (IOException e) {
        // Nothing was written there.
      }
    }
  }
}
