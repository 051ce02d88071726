package io.millrace.storage;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.Entropy;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shared helpers of the log tests: a host, batches, and ways to inspect a log.
public final class Fixture {
  public static final TopicPartition PARTITION = new TopicPartition("orders", 3);
  public static final Uuid TOPIC_ID = new Uuid(0x1234_5678_9abc_def0L, 42);

  /// No background job runs within a test unless the test asks for it, and there is no journal: it
  /// would repair the damage that tests do to segments.
  public static final LogDirectoryOptions OPTIONS =
      LogDirectoryOptions.of(7, Optional.of("cluster"))
          .withCheckpointInterval(Duration.ofHours(1))
          .withRetentionCheckInterval(Duration.ofHours(1))
          .withJournalBytes(0);

  private static final int JOURNAL_BYTES = 40_000;

  public static final LogConfig CONFIG =
      ConfigBuilder.from(LogConfig.DEFAULTS)
          .messageTimestampAfterMaxMs(Long.MAX_VALUE)
          .retentionMs(-1)
          .fileDeleteDelayMs(0)
          .build();

  private Fixture() {}

  public static Host host() {
    return new JdkHost(
        (task, failure) -> {
          throw new AssertionError("task " + task + " failed", failure);
        });
  }

  /// A host that differs from another in its disk.
  public static Host withDisk(Host host, Disk disk) {
    return new Host() {
      @Override
      public Clock clock() {
        return host.clock();
      }

      @Override
      public Entropy entropy() {
        return host.entropy();
      }

      @Override
      public Tasks tasks() {
        return host.tasks();
      }

      @Override
      public Disk disk() {
        return disk;
      }

      @Override
      public Net net() {
        return host.net();
      }
    };
  }

  /// Options with a journal that fills up quickly.
  public static LogDirectoryOptions withJournal() {
    return OPTIONS.withJournalBytes(JOURNAL_BYTES);
  }

  public static LogDirectory open(Path path) throws IOException {
    return LogDirectory.open(host(), path, OPTIONS);
  }

  public static PartitionLog openLog(LogDirectory directory, LogConfig config) throws IOException {
    return directory.openLog(PARTITION, TOPIC_ID, config);
  }

  /// A batch of `count` records of `valueBytes` each, whose timestamps count up from `timestamp`.
  public static ByteBuffer batch(int count, int valueBytes, long timestamp) {
    return batch(new RecordBatchBuilder(), count, valueBytes, timestamp);
  }

  public static ByteBuffer batch(
      RecordBatchBuilder builder, int count, int valueBytes, long timestamp) {
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[valueBytes];
      java.util.Arrays.fill(value, (byte) (timestamp + i));
      builder.append(timestamp + i, null, value);
    }
    return builder.build();
  }

  public static ByteBuffer compressed(Compression compression, int count, long timestamp) {
    return batch(new RecordBatchBuilder().compression(compression), count, 100, timestamp);
  }

  public static ByteBuffer ofProducer(long producerId, int epoch, int sequence, int count) {
    return batch(
        new RecordBatchBuilder().producer(producerId, (short) epoch, sequence), count, 10, 1000);
  }

  /// A batch of a transaction.
  public static ByteBuffer inTransaction(long producerId, int epoch, int sequence, int count) {
    return batch(
        new RecordBatchBuilder().producer(producerId, (short) epoch, sequence).transactional(true),
        count,
        10,
        1000);
  }

  /// Appends a batch of a transaction, which is verified if need be.
  public static AppendResult appendInTransaction(
      PartitionLog log, long producerId, int epoch, int sequence, int count) throws IOException {
    VerificationGuard guard =
        log.needsVerification(producerId, (short) epoch)
            ? log.beginVerification(producerId, (short) epoch, sequence)
            : VerificationGuard.NONE;
    return log.append(
        inTransaction(producerId, epoch, sequence, count), 0, AppendOrigin.CLIENT, guard);
  }

  /// Ends a transaction, by a coordinator of epoch 0.
  public static AppendResult end(PartitionLog log, long producerId, int epoch, boolean isCommit)
      throws IOException {
    return log.appendMarker(producerId, (short) epoch, 0, isCommit, (short) 0, 0);
  }

  public static AppendResult append(
      PartitionLog log, ByteBuffer batch, @Nullable DeferredFlushes flushes) throws IOException {
    return log.append(batch, 0, AppendOrigin.CLIENT, VerificationGuard.NONE, flushes);
  }

  public static AppendResult append(PartitionLog log, ByteBuffer batch) throws IOException {
    return log.append(batch, 0, AppendOrigin.CLIENT);
  }

  /// A batch as it was read: its first and last offset, and its bytes.
  public record Stored(long baseOffset, long lastOffset, ByteBuffer bytes) {}

  /// All batches from `offset` to the end, read with at most `maxBytes` at a time.
  public static List<Stored> readAll(PartitionLog log, long offset, int maxBytes)
      throws IOException {
    List<Stored> all = new ArrayList<>();
    long next = offset;
    while (next < log.logEndOffset()) {
      List<Stored> some = read(log, next, maxBytes, log.logEndOffset());
      if (some.isEmpty()) {
        throw new AssertionError("nothing at offset " + next + " of " + log);
      }
      all.addAll(some);
      next = some.getLast().lastOffset() + 1;
    }
    return all;
  }

  public static List<Stored> read(PartitionLog log, long offset, int maxBytes, long bound)
      throws IOException {
    try (LogSlice slice = log.read(offset, maxBytes, bound, true).orThrow()) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      if (bytes.hasRemaining()) {
        slice.file().read(bytes, slice.position());
      }
      return batches(bytes.flip());
    }
  }

  public static List<Stored> batches(ByteBuffer bytes) {
    List<Stored> all = new ArrayList<>();
    BatchCursor cursor = RecordBatches.over(bytes);
    while (cursor.next()) {
      if (!cursor.isCrcValid()) {
        throw new AssertionError("a batch with a wrong checksum at " + cursor.baseOffset());
      }
      all.add(new Stored(cursor.baseOffset(), cursor.lastOffset(), cursor.slice()));
    }
    if (cursor.position() != bytes.limit()) {
      throw new AssertionError("part of a batch at the end: " + cursor.status());
    }
    return all;
  }

  /// Copies a directory that may be in use, as a crash could leave it: first the files that
  /// describe the logs, then the logs themselves, which grow meanwhile.
  public static void copy(Path from, Path to) throws IOException {
    List<Path> copies = new ArrayList<>();
    while (!tryCopy(from, to, copies)) {
      while (!copies.isEmpty()) {
        Files.deleteIfExists(copies.removeLast());
      }
    }
  }

  /// Returns false if a background task has deleted or renamed a file meanwhile. A copy that only
  /// skipped that file would show a state that no crash leaves.
  private static boolean tryCopy(Path from, Path to, List<Path> copies) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.sorted(Comparator.comparingInt(Path::getNameCount)).toList()) {
        Path target = to.resolve(from.relativize(file));
        if (Files.isDirectory(file)) {
          if (!Files.exists(target)) {
            copies.add(Files.createDirectories(target));
          }
        } else if (!file.getFileName().toString().equals(".lock")) {
          copies.add(Files.copy(file, target));
        }
      }
      return true;
    } catch (IOException | UncheckedIOException e) {
      Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
      if (cause instanceof NoSuchFileException && Files.exists(from)) {
        return false;
      }
      throw e;
    }
  }

  public static Path logFile(Path directory, long baseOffset) {
    return file(directory, baseOffset, LogNames.LOG);
  }

  public static Path file(Path directory, long offset, String suffix) {
    return directory.resolve(PARTITION.toString()).resolve(LogNames.file(offset, suffix));
  }

  public static List<String> names(Path directory) {
    try (var files = Files.list(directory.resolve(PARTITION.toString()))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
