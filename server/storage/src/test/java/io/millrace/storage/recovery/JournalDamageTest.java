package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.DiskBackup;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.flush.JournalHead;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.repair.LossReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A node that appends to logs, truncates them and creates them again is killed or loses power, and
/// then a file of its journal is damaged. Every flushed record is still there or is reported as
/// lost, no removed record returns, and no offset is reused.
final class JournalDamageTest {
  private static final Path PATH = Path.of("/data");
  private static final int LOGS = 5;
  private static final int BLOCK = Disk.DIRECT_BLOCK_BYTES;
  private static final int DAMAGES_PER_SEED = 40;

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(30_000).indexIntervalBytes(500).build();

  private enum Damage {
    WRONG_BYTE,
    WRONG_BYTE_IN_A_HEADER,
    ZEROED_BLOCK,
    RANDOM_BLOCK,
    ZEROED_RANGE,
    CUT_OFF,
    DELETED;

    boolean isOneByte() {
      return this == WRONG_BYTE || this == WRONG_BYTE_IN_A_HEADER;
    }
  }

  /// The records of each log, one per batch, as timestamps by offset. All are flushed.
  private final List<TreeMap<Long, Long>> records = new ArrayList<>();

  private final Uuid[] ids = new Uuid[LOGS];
  private long nextTimestamp = 1;
  private LogDirectoryOptions options = Fixture.OPTIONS;

  /// In seed 224 a log grows again in unknown frames, after a truncation in one of them.
  static LongStream seeds() {
    return LongStream.concat(
        LongStream.of(224),
        LongStream.rangeClosed(1, 12L * Integer.getInteger("millrace.rounds", 1)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("slow")
  void nothingIsLostInSilence(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    boolean losesPower = seed % 2 == 0;
    options =
        Fixture.OPTIONS
            .withCheckpointInterval(Duration.ofMillis(random.nextBoolean() ? 1_000 : 60_000))
            .withJournalBytes(List.of(40_000, 256 << 10, 16 << 20).get((int) (seed % 3)));
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(host, "work", () -> work(host, random));
      if (losesPower) {
        host.crash();
      } else {
        host.kill();
      }
      DiskBackup crashed = host.disk().backUp(PATH);
      for (int i = 0; i < DAMAGES_PER_SEED; i++) {
        Damage damage = Damage.values()[i % Damage.values().length];
        host.disk().restore(PATH, crashed);
        host.restart();
        simulation.run(host, "start", () -> damageAndCheck(host, damage, losesPower, random));
        host.kill();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, true", "3, true", "1, false", "2, false", "3, false"})
  void filesThatAreRemovedAfterACrashAreMissed(long seed, boolean isJournal) {
    options = Fixture.OPTIONS.withCheckpointInterval(Duration.ofHours(1));
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(host, "work", () -> work(host, new SplittableRandom(seed)));
      host.kill();
      host.restart();
      simulation.run(host, "start", () -> removeAndCheck(host, isJournal));
    }
  }

  private void removeAndCheck(Host host, boolean isJournal) throws IOException {
    Disk disk = host.disk();
    Path first = PATH.resolve(partition(0).toString());
    for (Path file :
        isJournal
            ? List.of(PATH.resolve(Journal.FILE + 0), PATH.resolve(Journal.FILE + 1))
            : List.of(
                first.resolve(
                    LogNames.file(
                        LogFiles.listed(disk, first).segments().getLast(), LogNames.LOG)))) {
      disk.delete(file);
    }
    try (LogDirectory directory = LogDirectory.open(host, PATH, options)) {
      for (int i = 0; i < LOGS; i++) {
        var _ =
            check(
                directory.openLog(partition(i), ids[i], CONFIG), records.get(i), "a removed file");
      }
    }
  }

  private void work(SimulatedHost host, SplittableRandom random)
      throws IOException, InterruptedException {
    LogDirectory directory = LogDirectory.open(host, PATH, options);
    List<PartitionLog> logs = new ArrayList<>();
    for (int i = 0; i < LOGS; i++) {
      records.add(new TreeMap<>());
      logs.add(create(directory, i));
    }
    for (int round = random.nextInt(20, 150); round > 0; round--) {
      int index = random.nextInt(LOGS);
      switch (random.nextInt(25)) {
        case 0, 1 -> {
          long end = Math.max(0, logs.get(index).logEndOffset() - random.nextInt(1, 4));
          logs.get(index).truncateTo(end);
          records.get(index).tailMap(end).clear();
        }
        case 2 -> {
          directory.deleteLog(partition(index));
          logs.set(index, create(directory, index));
        }
        case 3 -> host.clock().sleep(Duration.ofMillis(random.nextInt(round < 10 ? 20 : 2_000)));
        default -> appendToSome(logs, random);
      }
      while (logs.stream().anyMatch(log -> log.flushedOffset() < log.logEndOffset())) {
        host.clock().sleep(Duration.ofMillis(1));
      }
    }
  }

  private static TopicPartition partition(int index) {
    return new TopicPartition("topic", index);
  }

  private PartitionLog create(LogDirectory directory, int index) throws IOException {
    ids[index] = new Uuid(1, nextTimestamp++);
    records.get(index).clear();
    return directory.openLog(partition(index), ids[index], CONFIG);
  }

  /// Most batches have the same size, so that one of a removed log would fit into its successor.
  private void appendToSome(List<PartitionLog> logs, SplittableRandom random) throws IOException {
    DeferredFlushes flushes = new DeferredFlushes();
    for (int count = random.nextInt(1, 4); count > 0; count--) {
      int index = random.nextInt(LOGS);
      records.get(index).put(logs.get(index).logEndOffset(), nextTimestamp);
      int bytes = random.nextInt(6) == 0 ? random.nextInt(1, 9_000) : 100;
      Fixture.append(logs.get(index), Fixture.batch(1, bytes, nextTimestamp++), flushes);
    }
    flushes.run();
  }

  private void damageAndCheck(
      Host host, Damage damage, boolean hasLostPower, SplittableRandom random) throws IOException {
    List<JournalFile.Found> frames = frames(host.disk());
    if (frames.isEmpty()) {
      return;
    }
    // The first and the last frame are the ones that look like a release and a torn write.
    JournalFile.Found frame =
        switch (random.nextInt(4)) {
          case 0 -> frames.getFirst();
          case 1 -> frames.getLast();
          default -> frames.get(random.nextInt(frames.size()));
        };
    boolean isHead = random.nextInt(12) == 0;
    String name = isHead ? JournalHead.FILE : Journal.FILE + frame.file().number();
    long at =
        isHead
            ? random.nextInt(2) * BLOCK + random.nextInt(24)
            : frame.position()
                + random.nextLong(
                    damage == Damage.WRONG_BYTE_IN_A_HEADER
                        ? JournalFrame.PREFIX_BYTES + 25
                        : frame.header().sizeInBytes());
    long end = apply(host.disk(), PATH.resolve(name), damage, at, random);
    JournalFile.Found last = frames.getLast();
    if (hasLostPower
        && !isHead
        && !damage.isOneByte()
        && last.file() == frame.file()
        && end > last.position()) {
      return; // That is what a write leaves which the loss of power has interrupted.
    }
    String what = "%s at byte %d of %s".formatted(damage, at, name);
    try (LogDirectory directory = LogDirectory.open(host, PATH, options)) {
      if (!isHead && damage.isOneByte()) {
        assertThat(directory.quarantinedJournals())
            .as(what)
            .containsExactly(PATH.resolve(name + ".quarantined"));
        assertThat(directory.damageCount()).as(what).isOne();
      }
      for (int i = 0; i < LOGS; i++) {
        PartitionLog log = directory.openLog(partition(i), ids[i], CONFIG);
        boolean isWhole = check(log, records.get(i), what);
        if (isHead || damage.isOneByte()) {
          assertThat(isWhole).as(what).isTrue();
        }
        // A journal with unpadded frames has so many in a block that some are unknown.
        if (isWhole && (damage.isOneByte() || (end - at <= BLOCK && frame.end() % BLOCK == 0))) {
          assertThat(log.damage().isUnresolved()).as("%s: %s is whole", what, log).isFalse();
        }
      }
    }
  }

  private static List<JournalFile.Found> frames(Disk disk) throws IOException {
    try (JournalContents contents = JournalContents.read(disk, PATH, 0)) {
      assertThat(contents.damagedFiles()).isEmpty();
      return contents.frames().stream()
          .map(frame -> ((JournalContents.Frame.Whole) frame).found())
          .toList();
    }
  }

  /// Returns the end of the damage.
  private static long apply(Disk disk, Path path, Damage damage, long at, SplittableRandom random)
      throws IOException {
    long block = at - at % BLOCK;
    try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
      switch (damage) {
        case WRONG_BYTE, WRONG_BYTE_IN_A_HEADER -> {
          ByteBuffer one = ByteBuffer.allocate(1);
          file.read(one, at);
          file.write(one.put(0, (byte) (one.get(0) ^ random.nextInt(1, 256))).clear(), at);
          return at + 1;
        }
        case ZEROED_BLOCK, RANDOM_BLOCK, ZEROED_RANGE -> {
          byte[] bytes =
              new byte[BLOCK * (damage == Damage.ZEROED_RANGE ? random.nextInt(2, 60) : 1)];
          if (damage == Damage.RANDOM_BLOCK) {
            random.nextBytes(bytes);
          }
          file.write(ByteBuffer.wrap(bytes), block);
          return block + bytes.length;
        }
        case CUT_OFF -> file.truncate(at);
        case DELETED -> disk.delete(path);
      }
    }
    return Long.MAX_VALUE;
  }

  /// Returns whether the log has all its records.
  private static boolean check(PartitionLog log, SortedMap<Long, Long> expected, String what)
      throws IOException {
    String name = what + ": " + log.partition() + " " + log.damage().cases();
    TreeMap<Long, Long> missing = new TreeMap<>(expected);
    List<Fixture.Stored> some =
        Fixture.read(log, log.logStartOffset(), 100_000, log.logEndOffset());
    while (!some.isEmpty()) {
      for (Fixture.Stored batch : some) {
        assertThat(missing.remove(batch.baseOffset()))
            .as("%s, offset %d", name, batch.baseOffset())
            .isEqualTo(BatchHeader.maxTimestamp(batch.bytes(), batch.bytes().position()));
      }
      some = Fixture.read(log, some.getLast().lastOffset() + 1, 100_000, log.logEndOffset());
    }
    if (missing.isEmpty()) {
      return true;
    }
    assertThat(log.damage().isUnresolved()).as("%s lacks %s", name, missing.keySet()).isTrue();
    assertThat(log.damage().lostFrom()).as(name).isLessThanOrEqualTo(missing.firstKey());
    log.beginLeading(1, true);
    assertThat(log.logEndOffset()).as(name).isGreaterThan(expected.lastKey());
    List<OffsetRange> reported = LossReport.of(log).orElseThrow().missing();
    assertThat(missing.keySet())
        .as("%s reports %s", name, reported)
        .allMatch(lost -> reported.stream().anyMatch(r -> r.from() <= lost && lost < r.to()));
    return false;
  }
}
