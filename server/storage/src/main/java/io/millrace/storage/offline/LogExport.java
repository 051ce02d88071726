package io.millrace.storage.offline;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.directory.DirectoryLock;
import io.millrace.storage.directory.MetaProperties;
import io.millrace.storage.directory.OffsetCheckpoint;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.LeaderEpochs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Copies logs into a new log directory for Apache Kafka.
///
/// Segments are copied as recovery would leave them, with the records of the journal. They are not
/// linked, because Kafka may truncate any of them. The directory has no recovery points, so Kafka
/// verifies every batch, and builds its own indexes and producer state.
///
/// Kafka does not start without `meta.properties`, which [#finish] writes last.
public final class LogExport implements Closeable {
  private static final int COPY_BYTES = 1 << 20;

  private final Disk disk;
  private final Path target;
  private final Disk.Lock lock;
  private final ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
  private final TreeMap<TopicPartition, Long> startOffsets = new TreeMap<>();
  private final TreeMap<TopicPartition, Long> endOffsets = new TreeMap<>();

  private LogExport(Disk disk, Path target, Disk.Lock lock) {
    this.disk = disk;
    this.target = target;
    this.lock = lock;
  }

  /// Throws [LogDirectoryException] unless `target` is new or empty.
  public static void checkTarget(Disk disk, Path target) throws IOException {
    if (disk.exists(target) && !(disk.isDirectory(target) && disk.list(target).isEmpty())) {
      throw new LogDirectoryException(
          target
              + " is not an empty directory: name another one with --to, or remove it if an interrupted export has left it");
    }
  }

  public static LogExport begin(Disk disk, Path target) throws IOException {
    checkTarget(disk, target);
    return new LogExport(disk, target, DirectoryLock.take(disk, target));
  }

  /// Copies a log that `source` has examined, and found undamaged.
  ///
  /// @param startOffset the first offset that clients may read. The log begins there without
  ///   records if this is beyond its end
  public void copy(LogInspection source, LogReport log, Uuid topicId, long startOffset)
      throws IOException {
    Path from = source.path().resolve(log.partition().toString());
    Path to = target.resolve(log.partition().toString());
    disk.createDirectories(to);
    Disk recovered = source.trial().disk();
    if (startOffset >= log.endOffset()) {
      createSegment(to, startOffset).close();
    } else {
      for (long base : LogFiles.listed(recovered, from).segments()) {
        try (Disk.File in =
                recovered.openReadOnly(from.resolve(LogNames.file(base, LogNames.LOG)));
            Disk.File out = createSegment(to, base)) {
          transfer(in, out);
        }
      }
    }
    LeaderEpochs epochs =
        new LeaderEpochs(
            log.epochs().entrySet().stream()
                .map(each -> new LeaderEpochs.Entry(each.getKey(), each.getValue()))
                .toList());
    PartitionMetadata.write(disk, to, topicId);
    PartitionMetadata.force(disk, to);
    SmallFile.replace(disk, to.resolve(LogNames.LEADER_EPOCHS), epochs.toText());
    startOffsets.put(log.partition(), startOffset);
    endOffsets.put(log.partition(), Math.max(startOffset, log.endOffset()));
  }

  /// Appends batches to a log that was copied, and assigns their offsets.
  public void append(TopicPartition partition, List<ByteBuffer> batches, int leaderEpoch)
      throws IOException {
    if (batches.isEmpty()) {
      return;
    }
    Path log = target.resolve(partition.toString());
    long end = Objects.requireNonNull(endOffsets.get(partition));
    try (Disk.File out = createSegment(log, end)) {
      for (ByteBuffer bytes : batches) {
        BatchCursor batch = RecordBatches.over(bytes);
        batch.next();
        batch.setBaseOffset(end);
        batch.setPartitionLeaderEpoch(leaderEpoch);
        end = batch.nextOffset();
        out.write(bytes.duplicate(), out.size());
      }
      out.force();
    }
    disk.forceDirectory(log);
    endOffsets.put(partition, end);
  }

  /// Without index files, Kafka would log an error for the segment, and recover it twice.
  private Disk.File createSegment(Path log, long base) throws IOException {
    for (String suffix : List.of(LogNames.OFFSET_INDEX, LogNames.TIME_INDEX)) {
      disk.open(log.resolve(LogNames.file(base, suffix)), Disk.OpenMode.CREATE_IF_MISSING).close();
    }
    return disk.open(
        log.resolve(LogNames.file(base, LogNames.LOG)), Disk.OpenMode.CREATE_IF_MISSING);
  }

  private void transfer(Disk.File in, Disk.File out) throws IOException {
    long size = in.size();
    for (long at = 0; at < size; at += buffer.limit()) {
      if (in.read(buffer.clear(), at) <= 0) {
        throw new IOException("a segment of %d bytes has ended at byte %d".formatted(size, at));
      }
      out.write(buffer.flip(), at);
    }
    out.force();
  }

  /// Completes the directory. The metadata have to be in it.
  public void finish(MetaProperties identity) throws IOException {
    OffsetCheckpoint.write(disk, target, OffsetCheckpoint.LOG_START_OFFSETS, startOffsets);
    OffsetCheckpoint.write(disk, target, OffsetCheckpoint.HIGH_WATERMARKS, endOffsets);
    // By this file a Millrace node recognises the directory as Kafka's, and leaves it alone.
    OffsetCheckpoint.write(disk, target, "cleaner-offset-checkpoint", new TreeMap<>());
    identity.write(disk, target);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
