package io.millrace.storage.offline;

import static io.millrace.storage.Fixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.DirectoryLock;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An imported log is complete, and whatever happens to it, its source directory stays unchanged.
final class LogImportTest {
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1200).fileDeleteDelayMs(60_000).build();

  private static final int BATCHES = 20;

  @TempDir private Path temporary;
  private final Host host = Fixture.host();
  private Path source;
  private Path untouched;
  private Path target;

  /// Leaves a directory as Kafka would: with segments, snapshots and text checkpoints.
  @BeforeEach
  void fill() throws IOException {
    source = temporary.resolve("source");
    untouched = temporary.resolve("untouched");
    target = temporary.resolve("target");
    try (LogDirectory directory = Fixture.open(source)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        append(log, Fixture.ofProducer(5, 0, 20 * i, 20));
      }
      log.flush();
      log.advanceLogStartOffset(30);
    }
    Files.delete(source.resolve(DirectoryCheckpoint.FILE));
    Fixture.copy(source, untouched);
  }

  private LogImport begin() throws IOException {
    return LogImport.begin(host, target, 7, "cluster", List.of(source));
  }

  private ImportedLog take(LogImport imported) throws IOException {
    return imported.take(
        source.resolve(Fixture.PARTITION.toString()), Fixture.PARTITION, Fixture.TOPIC_ID);
  }

  private void takeAll() throws IOException {
    try (LogImport imported = begin()) {
      ImportedLog log = take(imported);
      assertThat(log.isComplete()).isTrue();
      assertThat(log.wasDamaged()).isFalse();
      assertThat(log.endOffset()).isEqualTo(20L * BATCHES);
      assertThat(log.linkedBytes()).isPositive().isLessThan(log.found().sizeInBytes());
      imported.finish(0);
    }
  }

  @Test
  void everythingArrives() throws IOException {
    takeAll();
    try (LogDirectory directory = Fixture.open(target)) {
      assertThat(directory.cleanShutdownEpoch()).isZero();
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.damage().cases()).containsExactly(RecoveryCase.CLEAN);
      assertThat(log.logStartOffset()).isEqualTo(30);
      assertThat(Fixture.readAll(log, 30, 1 << 20)).hasSize(BATCHES - 1);
      // The producer continues with its next sequence number.
      assertThat(append(log, Fixture.ofProducer(5, 0, 20 * (BATCHES - 1), 20)).duplicate())
          .isTrue();
      append(log, Fixture.ofProducer(5, 0, 20 * BATCHES, 20));
    }
    TrialDiskTest.assertSame(source, untouched);
  }

  @Test
  void whatIsCutOffHereStaysThere() throws IOException {
    takeAll();
    try (LogDirectory directory = Fixture.open(target)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.truncateTo(100);
      for (int i = 0; i < BATCHES; i++) {
        append(log, Fixture.batch(1, 200, i));
      }
      log.flush();
      assertThat(log.logEndOffset()).isEqualTo(100 + BATCHES);
      assertThat(Fixture.readAll(log, 30, 1 << 20)).hasSize(4 + BATCHES);
    }
    TrialDiskTest.assertSame(source, untouched);
  }

  /// Recovery empties the files of deleted segments.
  @Test
  void whatIsDeletedHereStaysThere() throws IOException {
    takeAll();
    Path crashed = temporary.resolve("crashed");
    try (LogDirectory directory = Fixture.open(target)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.advanceLogStartOffset(300);
      log.reshaping().deleteExpired(0);
      assertThat(Fixture.names(target)).anyMatch(name -> name.endsWith(".log.deleted"));
      copyWithLinks(target, crashed);
    }
    try (LogDirectory directory = Fixture.open(crashed)) {
      assertThat(Fixture.openLog(directory, CONFIG).logStartOffset()).isEqualTo(300);
    }
    TrialDiskTest.assertSame(source, untouched);
  }

  private static void copyWithLinks(Path from, Path to) throws IOException {
    Path log = Path.of(Fixture.PARTITION.toString());
    Files.createDirectories(to.resolve(log));
    for (Path directory : List.of(Path.of(""), log)) {
      try (var files = Files.list(from.resolve(directory))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.createLink(to.resolve(directory).resolve(file.getFileName()), file);
        }
      }
    }
    Files.delete(to.resolve(DirectoryLock.LOCK_FILE));
  }

  @Test
  void anInterruptedImportIsRefusedAndBeginsAnew() throws IOException {
    try (LogImport interrupted = begin()) {
      take(interrupted);
    }
    Disk disk = host.disk();
    assertThatThrownBy(() -> KafkaDirectory.refuse(disk, List.of(target)))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("was not finished");
    takeAll();
    KafkaDirectory.refuse(disk, List.of(target));
    assertThatThrownBy(this::begin).hasMessageContaining("is not empty");
    TrialDiskTest.assertSame(source, untouched);
  }

  @Test
  void aDirectoryOfSomebodyElseStaysAsItIs() throws IOException {
    Files.createDirectories(target);
    Files.writeString(target.resolve("thesis.txt"), "years of work");
    assertThatThrownBy(this::begin).isInstanceOf(LogDirectoryException.class);
    assertThat(target).isDirectoryNotContaining("glob:**/.lock");
    assertThat(target.resolve("thesis.txt")).hasContent("years of work");
  }
}
