package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Kafka's text checkpoints of an offset per partition: version 0, number of entries, and a line
/// `<topic> <partition> <offset>` for each. They are written for Kafka and its tools. Millrace
/// reads them only where its own [DirectoryCheckpoint] is missing or damaged.
public final class OffsetCheckpoint {
  /// The offset up to which each log is on stable storage.
  static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";

  /// The start offsets of the logs whose first segment begins before them.
  public static final String LOG_START_OFFSETS = "log-start-offset-checkpoint";

  /// High watermarks.
  public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";

  public static final List<String> ALL =
      List.of(RECOVERY_POINTS, LOG_START_OFFSETS, HIGH_WATERMARKS);

  private OffsetCheckpoint() {}

  /// Writes the other checkpoints, for the logs that are open.
  static void writeAll(Disk disk, Path directory, List<PartitionLog> logs) throws IOException {
    TreeMap<TopicPartition, Long> recoveryPoints = new TreeMap<>();
    TreeMap<TopicPartition, Long> highWatermarks = new TreeMap<>();
    for (PartitionLog log : logs) {
      recoveryPoints.put(log.partition(), log.flushedOffset());
      highWatermarks.put(log.partition(), log.view().knownHighWatermark());
    }
    write(disk, directory, RECOVERY_POINTS, recoveryPoints);
    write(disk, directory, HIGH_WATERMARKS, highWatermarks);
  }

  public static void write(
      Disk disk, Path directory, String file, SortedMap<TopicPartition, Long> offsets)
      throws IOException {
    StringBuilder text = new StringBuilder("0\n").append(offsets.size()).append('\n');
    offsets.forEach(
        (partition, offset) ->
            text.append(partition.topic())
                .append(' ')
                .append(partition.partition())
                .append(' ')
                .append(offset)
                .append('\n'));
    SmallFile.replace(disk, directory.resolve(file), text.toString());
  }

  /// Reads the offsets. Empty if the file is missing, or any part of it is not in this format.
  public static Optional<Map<TopicPartition, Long>> read(Disk disk, Path directory, String file)
      throws IOException {
    return SmallFile.readDispensable(disk, directory.resolve(file))
        .flatMap(OffsetCheckpoint::parse);
  }

  private static Optional<Map<TopicPartition, Long>> parse(String text) {
    String[] lines = text.split("\n", -1);
    try {
      if (lines.length < 2 || Integer.parseInt(lines[0].trim()) != 0) {
        return Optional.empty();
      }
      int count = Integer.parseInt(lines[1].trim());
      if (count < 0 || lines.length < 2 + count) {
        return Optional.empty();
      }
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (int i = 0; i < count; i++) {
        String[] words = lines[2 + i].trim().split(" ", -1);
        if (words.length != 3) {
          return Optional.empty();
        }
        offsets.put(
            new TopicPartition(words[0], Integer.parseInt(words[1])), Long.parseLong(words[2]));
      }
      return Optional.of(offsets);
    } catch (NumberFormatException notACheckpoint) {
      return Optional.empty();
    }
  }
}
