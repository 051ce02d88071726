package io.millrace.storage.offline;

import static io.millrace.storage.Fixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.DataFormat;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.MetaProperties;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.Defect;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An inspection predicts what a start then finds, and leaves the directory unchanged.
final class LogInspectionTest {
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG)
          .segmentBytes(1200)
          .indexIntervalBytes(300)
          .fileDeleteDelayMs(60_000)
          .build();

  private static final int SEEDS = 30 * Integer.getInteger("millrace.rounds", 1);
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition("a", 0), new TopicPartition("a", 1), new TopicPartition("b.c", 0));

  @TempDir private Path temporary;

  /// Leaves a directory with some logs as a crash or a clean shutdown does.
  private Path directory(SplittableRandom random, String name) throws IOException {
    Path live = temporary.resolve(name + "-live");
    Path copy = temporary.resolve(name);
    boolean isCrash = random.nextBoolean();
    LogDirectoryOptions options = random.nextBoolean() ? Fixture.OPTIONS : Fixture.withJournal();
    try (LogDirectory directory = LogDirectory.open(Fixture.host(), live, options)) {
      List<PartitionLog> logs = new ArrayList<>();
      for (TopicPartition partition : PARTITIONS) {
        logs.add(directory.openLog(partition, new Uuid(7, partition.hashCode()), CONFIG));
      }
      int count = random.nextInt(40);
      for (int i = 0; i < count; i++) {
        PartitionLog log = logs.get(random.nextInt(logs.size()));
        append(log, Fixture.batch(random.nextInt(1, 4), random.nextInt(300), 1000 + i));
        if (random.nextInt(8) == 0) {
          log.flush();
        }
        if (random.nextInt(12) == 0) {
          directory.checkpoint();
        }
      }
      if (isCrash) {
        Fixture.copy(live, copy);
      }
    }
    if (!isCrash) {
      Fixture.copy(live, copy);
    }
    return copy;
  }

  /// Damages a file, in ways that a crash can or cannot cause.
  private static String damage(Path directory, SplittableRandom random) throws IOException {
    List<Path> files;
    try (var all = Files.walk(directory)) {
      files =
          all.filter(Files::isRegularFile)
              .filter(
                  file -> !file.endsWith(MetaProperties.FILE) && !file.endsWith(DataFormat.FILE))
              .sorted()
              .toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    long size = Files.size(file);
    int kind = random.nextInt(6);
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      long at = size == 0 ? 0 : random.nextLong(size);
      switch (kind) {
        case 0 -> opened.setLength(at);
        case 1 -> opened.setLength(size + random.nextInt(500));
        case 2 -> {
          opened.seek(at);
          opened.write(new byte[random.nextInt(200)]);
        }
        case 3, 4 -> {
          opened.seek(at);
          opened.write(random.nextInt(256));
        }
        default -> Files.delete(file);
      }
    }
    return kind + " " + directory.relativize(file);
  }

  @Test
  @Tag("slow")
  void saysWhatAStartFinds() throws IOException {
    int damaged = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Path directory = directory(random, "seed" + seed);
      List<String> done = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        done.add(damage(directory, random));
      }
      Path before = temporary.resolve("before" + seed);
      Fixture.copy(directory, before);
      List<LogReport> reports = new ArrayList<>();
      try (LogInspection inspection = LogInspection.open(Fixture.host(), directory, true)) {
        for (TopicPartition partition : inspection.partitions()) {
          reports.add(inspection.examine(partition));
        }
      }
      TrialDiskTest.assertSame(directory, before);
      try (LogDirectory started = Fixture.open(directory)) {
        for (LogReport report : reports) {
          damaged += report.isDamaged() ? 1 : 0;
          check(
              report,
              started.openLog(report.partition(), report.topicId(), CONFIG),
              "seed %d after %s: %s".formatted(seed, done, report));
        }
      }
    }
    assertThat(damaged).isBetween(SEEDS / 10, SEEDS * PARTITIONS.size() / 2);
  }

  private static void check(LogReport report, PartitionLog started, String context)
      throws IOException {
    assertThat(report.cases()).as(context).isEqualTo(started.damage().cases());
    assertThat(report.startOffset()).as(context).isEqualTo(started.logStartOffset());
    assertThat(report.endOffset()).as(context).isEqualTo(started.logEndOffset());
    boolean isNoticed =
        report.defects().stream().noneMatch(defect -> defect.effect() == Defect.Effect.NOT_NOTICED);
    assertThat(isReadable(started)).as(context).isEqualTo(isNoticed);
    if (started.damage().isUnresolved()) {
      assertThat(report.isDamaged()).as(context).isTrue();
      assertThat(report.defects()).as(context).isNotEmpty();
    } else if (isNoticed) {
      assertThat(report.isDamaged()).as(context).isFalse();
    }
  }

  /// Whether every batch of the log can be read where it should be.
  private static boolean isReadable(PartitionLog log) throws IOException {
    for (Segment segment : log.view().segments()) {
      long end = segment.nextOffset(segment.end());
      Disk.File file = segment.file().acquire();
      try {
        int size = segment.sizeInBytes();
        int stop =
            new SegmentScanner(file, size)
                .scan(
                    0,
                    size,
                    segment.baseOffset(),
                    true,
                    (window, at, position, bytes) -> BatchHeader.lastOffset(window, at) < end);
        if (stop < size) {
          return false;
        }
      } finally {
        segment.file().release();
      }
    }
    return true;
  }

  @Test
  void namesTheOffsetsThatAreDamaged() throws IOException {
    Path path = temporary.resolve("closed");
    int batchSize = Fixture.batch(1, 300, 0).remaining();
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < 10; i++) {
        append(log, Fixture.batch(1, 300, 1000 + i));
      }
    }
    Path first = Fixture.logFile(path, 0);
    try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rw")) {
      file.seek(batchSize + 100);
      file.write(77);
    }
    Files.delete(Fixture.logFile(path, 6));
    try (LogInspection inspection = LogInspection.open(Fixture.host(), path, true)) {
      assertThat(inspection.state().wasClosed()).isTrue();
      assertThat(inspection.partitions()).containsExactly(Fixture.PARTITION);
      LogReport report = inspection.examine(Fixture.PARTITION);
      assertThat(report.defects())
          .containsExactly(
              new Defect(name(0), batchSize, 1, 2, Defect.Effect.NOT_NOTICED),
              new Defect(name(6), 0, 6, 9, Defect.Effect.MISSING));
      assertThat(report.content())
          .isEqualTo(new LogReport.Content(3, 6, 6, 6L * batchSize, 1000, 1009));
    }
  }

  private static String name(long segment) {
    return LogNames.file(segment, LogNames.LOG);
  }

  /// A message of format 1 as Kafka 0.10 wrote it: offset, size, CRC-32, magic, attributes, time,
  /// key and value.
  @Test
  void recognisesMessagesFromBeforeKafka011() throws IOException {
    Path log = Files.createDirectories(temporary.resolve("old").resolve("orders-3"));
    Files.write(
        log.resolve(name(0)),
        HexFormat.of()
            .parseHex(
                "00000000000000000000001a1e0e4b4c0100000001628f3a1c40ffffffff000000046162636400000000"
                    .substring(0, 76)));
    try (LogInspection inspection =
        LogInspection.open(Fixture.host(), temporary.resolve("old"), false)) {
      LogReport report = inspection.examine(Fixture.PARTITION);
      assertThat(report.isDamaged()).isTrue();
      assertThat(report.defects())
          .containsExactly(new Defect(name(0), 0, 0, -1, Defect.Effect.OLD_FORMAT));
    }
  }

  @Test
  void readsWhatIsBetweenTwoOffsets() throws IOException {
    Path path = temporary.resolve("range");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < 10; i++) {
        append(log, Fixture.batch(2, 300, 1000 + i));
      }
    }
    List<Long> offsets = new ArrayList<>();
    LogInspection.Reader reader =
        new LogInspection.Reader() {
          @Override
          public void batch(String file, BatchCursor batch) {
            assertThat(batch.isCrcValid()).isTrue();
            offsets.add(batch.baseOffset());
          }

          @Override
          public void unreadable(String file, long position, long fromOffset, long toOffset) {
            throw new AssertionError("nothing is damaged");
          }
        };
    try (LogInspection inspection = LogInspection.open(Fixture.host(), path, true)) {
      inspection.read(Fixture.PARTITION, 5, 11, reader);
      assertThat(offsets).containsExactly(4L, 6L, 8L, 10L);
    }
  }

  @Test
  void saysWhatIsWrongWithTheDirectory() throws IOException {
    Path path = temporary.resolve("meta");
    try (LogDirectory directory = Fixture.open(path)) {
      append(Fixture.openLog(directory, CONFIG), Fixture.batch(1, 10, 0));
    }
    Path checkpoint = path.resolve(DirectoryCheckpoint.FILE);
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(checkpoint));
    Files.write(checkpoint, bytes.put(20, (byte) ~bytes.get(20)).array());
    Files.delete(path.resolve(MetaProperties.FILE));
    try (LogInspection inspection = LogInspection.open(Fixture.host(), path, true)) {
      assertThat(inspection.state().problems())
          .hasSize(2)
          .anyMatch(problem -> problem.contains(MetaProperties.FILE))
          .anyMatch(problem -> problem.contains(DirectoryCheckpoint.FILE));
      assertThat(inspection.state().nodeId()).isEqualTo(-1);
    }
    assertThatThrownBy(() -> Fixture.open(path)).isInstanceOf(LogDirectoryException.class);
  }
}
