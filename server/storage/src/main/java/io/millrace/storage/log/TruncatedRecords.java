package io.millrace.storage.log;

import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the records that a follower truncates because its leader lacks them. Usually they were
/// never acknowledged: the previous leader died before they were replicated. But a follower cannot
/// distinguish that from a leader that has silently lost records, so it destroys nothing.
///
/// Each truncation gets a directory `<topic>-<partition>.<time and a random number>-truncated` with
/// segment files, which `millrace log dump` and Kafka's tools read. It is removed with its topic,
/// after the retention time of its topic, or after [#MAX_AGE].
public final class TruncatedRecords {
  private static final Logger LOG = LoggerFactory.getLogger(TruncatedRecords.class);

  static final Duration MAX_AGE = Duration.ofDays(30);

  private static final Duration RESERVATION_TIME = Duration.ofMinutes(5);
  private static final int COPY_BYTES = 256 << 10;

  private final Host host;
  private final Disk disk;
  private final Path directory;
  private final Set<String> names = new ConcurrentSkipListSet<>();

  private volatile Reservation reserved = new Reservation(0, Deadline.NEVER);

  /// The size of the segments that [#tryReserve] has admitted lately.
  private record Reservation(long bytes, Deadline end) {}

  public TruncatedRecords(Host host, Path directory) {
    this.host = host;
    this.disk = host.disk();
    this.directory = directory;
  }

  /// Notes a directory that was found at startup.
  public void noteLeft(String name) {
    names.add(name);
  }

  /// The directories with kept records.
  public List<Path> paths() {
    return names.stream().map(directory::resolve).toList();
  }

  /// Copies segments, the first one from `position` on. Returns the new file; empty if there are no
  /// bytes. A failure leaves nothing behind.
  Optional<Path> keep(TopicPartition partition, long offset, List<Segment> segments, int position)
      throws IOException {
    if (segments.stream().mapToLong(Segment::sizeInBytes).sum() <= position) {
      return Optional.empty();
    }
    String name = LogNames.file(offset, LogNames.LOG);
    Path kept = fill(partition, target -> copyAll(segments, position, target.resolve(name)));
    return Optional.of(kept.resolve(name));
  }

  /// Whether the disk has room to keep segments and to copy them again, twice. Hard links take no
  /// space until then, so the segments of the logs that a start finds damaged count together.
  boolean tryReserve(TopicPartition partition, long bytes) throws IOException {
    Reservation earlier = reserved;
    long total = bytes + (host.clock().isPast(earlier.end) ? 0 : earlier.bytes);
    if (disk.space(directory).usableBytes() < 2 * total) {
      LOG.warn(
          "{} has no room to keep {} bytes of {} while they are copied again. Records that the leader lacks are lost",
          directory,
          bytes,
          partition);
      return false;
    }
    reserved = new Reservation(total, host.clock().deadlineIn(RESERVATION_TIME));
    return true;
  }

  /// Keeps whole segments under their names, as hard links if the file system has them. Returns the
  /// new directory. A failure leaves nothing behind.
  Path keepWhole(TopicPartition partition, List<Segment> segments) throws IOException {
    return fill(
        partition,
        target -> {
          for (Segment segment : segments) {
            segment.file().drain();
            Path file = target.resolve(LogNames.file(segment.baseOffset(), LogNames.LOG));
            if (!disk.link(segment.file().path(), file)) {
              copyAll(List.of(segment), 0, file);
            }
          }
        });
  }

  /// Takes the quarantined segments, and those that could not be restored, out of the directory of
  /// a log that is about to be deleted.
  public void keepQuarantined(TopicPartition partition, Path log) throws IOException {
    List<String> files =
        disk.list(log).stream()
            .filter(
                name ->
                    name.contains(LogNames.LOG + LogNames.QUARANTINED)
                        || name.endsWith(LogNames.RESTORED))
            .toList();
    if (files.isEmpty()) {
      return;
    }
    Path kept = keepFiles(partition, log, files);
    LOG.warn("The damaged files of {} are in {} now: {}", partition, kept, files);
  }

  /// The same for any of its files. Returns their new directory.
  public Path keepFiles(TopicPartition partition, Path log, List<String> files) throws IOException {
    Path kept = fill(partition, _ -> {});
    for (String name : files) {
      disk.rename(log.resolve(name), kept.resolve(name));
    }
    disk.forceDirectory(kept);
    return kept;
  }

  private void copyAll(List<Segment> segments, int position, Path file) throws IOException {
    try (Disk.File target = disk.open(file, Disk.OpenMode.CREATE_NEW)) {
      long size = 0;
      for (Segment segment : segments) {
        size += copy(segment, segment == segments.getFirst() ? position : 0, target, size);
      }
      target.force();
    }
  }

  /// Writes the files of a new directory, and forces them.
  public interface Content<E extends Exception> {
    void writeTo(Path directory) throws IOException, E;
  }

  /// Whether a file of this name is kept for the partition.
  public boolean has(TopicPartition partition, String file) throws IOException {
    for (String name : names) {
      if (LogNames.isDeparting(name, partition, LogNames.TRUNCATED_DIRECTORY)
          && disk.exists(directory.resolve(name).resolve(file))) {
        return true;
      }
    }
    return false;
  }

  /// Returns a new directory with this content. An `IOException` leaves nothing behind.
  public <E extends Exception> Path fill(TopicPartition partition, Content<E> content)
      throws IOException, E {
    Path kept = newDirectory(partition);
    try {
      content.writeTo(kept);
      disk.forceDirectory(kept);
      disk.forceDirectory(directory);
    } catch (IOException e) {
      Deletions.remove(disk, kept);
      throw e;
    }
    names.add(kept.getFileName().toString());
    return kept;
  }

  private Path newDirectory(TopicPartition partition) throws IOException {
    Path kept =
        directory.resolve(
            LogNames.departing(
                partition,
                host.clock().wallMs(),
                host.entropy().nextLong(),
                LogNames.TRUNCATED_DIRECTORY));
    disk.createDirectories(kept);
    return kept;
  }

  private int copy(Segment segment, int from, Disk.File target, long at) throws IOException {
    int bytes = segment.sizeInBytes() - from;
    ByteBuffer buffer = ByteBuffer.allocate(Math.min(COPY_BYTES, bytes));
    Disk.File source = segment.file().acquire();
    try {
      // An unreadable sector is often the reason for the truncation, and must not prevent it.
      Disk.File readable = PartlyReadableFile.of(disk, source, segment.file().path());
      int copied = 0;
      while (copied < bytes) {
        buffer.clear().limit(Math.min(buffer.capacity(), bytes - copied));
        int count = readable.read(buffer, from + copied);
        if (count <= 0) {
          break; // the file is damaged and ends early
        }
        target.write(buffer.flip(), at + copied);
        copied += count;
      }
      return copied;
    } finally {
      segment.file().release();
    }
  }

  /// Removes the kept records of a deleted partition.
  public void remove(TopicPartition partition, Deletions deletions) {
    removeIf(
        name -> LogNames.isDeparting(name, partition, LogNames.TRUNCATED_DIRECTORY), deletions);
  }

  /// The same for several partitions of a topic.
  public void remove(String topic, IntPredicate partitions, Deletions deletions) {
    removeIf(
        name ->
            LogNames.departed(name, LogNames.TRUNCATED_DIRECTORY)
                .filter(each -> partitions.test(each.partition()))
                .map(each -> new TopicPartition(topic, each.partition()))
                .filter(each -> LogNames.isDeparting(name, each, LogNames.TRUNCATED_DIRECTORY))
                .isPresent(),
        deletions);
  }

  /// Removes kept records that are older than the retention time of their log, or than [#MAX_AGE].
  public void expire(
      long nowMs, Function<TopicPartition, Optional<LogConfig>> configs, Deletions deletions) {
    removeIf(
        name -> {
          long limitMs =
              LogNames.departed(name, LogNames.TRUNCATED_DIRECTORY)
                  .flatMap(configs)
                  .map(LogConfig::retention)
                  .filter(retention -> retention.isDeleting() && retention.ms() >= 0)
                  .map(retention -> Math.min(retention.ms(), MAX_AGE.toMillis()))
                  .orElse(MAX_AGE.toMillis());
          return nowMs - LogNames.firstUnique(name, LogNames.TRUNCATED_DIRECTORY) > limitMs;
        },
        deletions);
  }

  private void removeIf(Predicate<String> isDue, Deletions deletions) {
    for (String name : List.copyOf(names)) {
      if (isDue.test(name) && names.remove(name)) {
        deletions.addDirectory(directory.resolve(name), 0);
      }
    }
  }
}
