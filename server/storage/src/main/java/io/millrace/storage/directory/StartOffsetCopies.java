package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.health.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies the start offsets of each checkpoint to Kafka's file and to the logs' own directories, so
/// that deleted records stay deleted without it.
final class StartOffsetCopies implements Checkpoints.Copy {
  private final Disk disk;
  private final Path directory;
  private final DiskReserve reserve;

  /// The content of Kafka's file; null until it has been read.
  private @Nullable Map<TopicPartition, Long> written;

  /// The [StartOffset] of each log that this process has seen with one.
  private final Map<TopicPartition, Long> own = new HashMap<>();

  StartOffsetCopies(Disk disk, Path directory, DiskReserve reserve) {
    this.reserve = reserve;
    this.disk = disk;
    this.directory = directory;
  }

  @Override
  public void update(List<CheckpointedLog> logs) throws IOException {
    if (written == null) {
      written =
          OffsetCheckpoint.read(disk, directory, OffsetCheckpoint.LOG_START_OFFSETS)
              .orElse(Map.of());
    }
    SortedMap<TopicPartition, Long> starts = new TreeMap<>();
    boolean isComplete = true;
    for (CheckpointedLog log : logs) {
      long start = log.offsets().start();
      boolean hasDeleted =
          !log.segments().isEmpty() && start > log.segments().getFirst().baseOffset();
      if (hasDeleted) {
        starts.put(log.partition(), start);
      }
      if (hasDeleted || written.containsKey(log.partition()) || own.containsKey(log.partition())) {
        isComplete &= updateOwn(log.partition(), start, hasDeleted);
      }
    }
    own.keySet().retainAll(starts.keySet());
    if (!starts.equals(written)) {
      OffsetCheckpoint.write(disk, directory, OffsetCheckpoint.LOG_START_OFFSETS, starts);
      written = starts;
    }
    if (!isComplete) {
      throw reserve.refusal();
    }
  }

  /// Returns false if the file has to wait for space.
  private boolean updateOwn(TopicPartition partition, long start, boolean hasDeleted)
      throws IOException {
    Path log = directory.resolve(partition.toString());
    Long known = own.get(partition);
    long before = known != null ? known : StartOffset.read(disk, log);
    if (before > start) {
      StartOffset.forget(disk, log);
    }
    if (hasDeleted && before != start) {
      if (!reserve.logFiles().admitsOptional()) {
        own.put(partition, before > start ? 0 : before);
        return false;
      }
      StartOffset.write(disk, log, start);
    }
    own.put(partition, start);
    return true;
  }
}
