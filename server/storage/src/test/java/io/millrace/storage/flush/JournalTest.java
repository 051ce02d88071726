package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.DiskFaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Many small logs that share a journal, in the simulator: power is lost while they are appended
/// to, truncated, deleted and re-created. Flushed records survive, and truncated ones never
/// reappear.
final class JournalTest {
  private static final Path PATH = Path.of("/data");
  private static final int LOGS = 6;
  private static final int CRASHES = 8;

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(40_000).indexIntervalBytes(500).build();

  /// The records that a log may hold, one per batch, as timestamps by offset. Those below `flushed`
  /// must be present.
  private static final class History {
    private final TreeMap<Long, Long> records = new TreeMap<>();
    private long flushed;

    /// The offset at which a truncation is in progress. A flush may end meanwhile.
    private long cut = Long.MAX_VALUE;

    boolean allows(SortedMap<Long, Long> found) {
      long end = found.isEmpty() ? 0 : found.lastKey() + 1;
      return records.headMap(end).equals(found) && records.headMap(flushed).size() <= found.size();
    }

    @Override
    public String toString() {
      return records + ", flushed up to " + flushed;
    }
  }

  private final List<History> histories = new ArrayList<>(Collections.nCopies(LOGS, new History()));

  /// Each log has its own topic id, which changes when it is deleted and re-created.
  private final Uuid[] ids = new Uuid[LOGS];

  private long nextTimestamp = 1;

  /// Whether batches and segments are large enough for direct IO.
  private boolean isLarge;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("millrace.rounds", 1) > 1 ? 40 : 2);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("slow")
  void flushedRecordsOutliveTheLossOfPower(long seed) {
    run(seed, 4_000);
  }

  static Stream<JournalBug> bugs() {
    return Stream.of(JournalBug.values())
        .limit(Integer.getInteger("millrace.rounds", 1) > 1 ? Long.MAX_VALUE : 3);
  }

  /// The test above must detect each of these bugs, which proves that it can fail.
  @ParameterizedTest
  @MethodSource("bugs")
  @Tag("slow")
  void plantedBugsAreFound(JournalBug bug) throws ReflectiveOperationException {
    LongConsumer run = bug.plantIn(Run.class);
    // The seeds before 71 do not find this bug, and take half a minute.
    long first = bug == JournalBug.REPLAYS_IN_THE_WRONG_ORDER ? 71 : 1;

    assertThat(LongStream.rangeClosed(first, 500).anyMatch(seed -> losesRecords(run, seed)))
        .isTrue();
  }

  /// Most bugs are planted only in the long run, so a renamed method would be noticed late.
  @ParameterizedTest
  @EnumSource
  void plantedBugsMatchTheCode(JournalBug bug) throws IOException {
    assertThat(bug.matchesTheCode()).isTrue();
  }

  /// A bug may also fail a run in other ways, such as by a damaged batch. Those do not count.
  private static boolean losesRecords(LongConsumer run, long seed) {
    Throwable failure = catchThrowable(() -> run.accept(seed));
    return failure != null
        && Stream.of("flushed up to", "still in memory")
            .anyMatch(Throwables.getStackTrace(failure)::contains);
  }

  /// A run with little time between the crashes.
  public static final class Run implements LongConsumer {
    @Override
    public void accept(long seed) {
      new JournalTest().run(seed, 300);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "FORCE"})
  void anErrorOfTheJournalTakesTheDirectoryOffline(DiskFaults.Operation operation) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      for (int i = 0; i < LOGS; i++) {
        replace(i);
      }
      host.disk().faults().fail(operation, PATH.resolve(Journal.FILE + 0));
      List<LogDirectory> opened = new ArrayList<>();
      simulation.run(
          host,
          "append",
          () -> {
            LogDirectory directory = open(host, Fixture.withJournal());
            opened.add(directory);
            for (int round = 0; round < 2; round++) {
              for (PartitionLog log :
                  round == 0 ? directory.logs() : directory.logs().subList(0, 1)) {
                Fixture.append(log, Fixture.batch(1, 10, 1));
              }
              host.clock().sleep(Duration.ofSeconds(1));
            }
          });
      assertThat(opened.getFirst().isFailed()).isTrue();
      assertThat(opened.getFirst().logs())
          .allSatisfy(log -> assertThat(log.flushedOffset()).isEqualTo(1));
    }
  }

  private void run(long seed, int mostMsBetweenCrashes) {
    SplittableRandom random = new SplittableRandom(seed);
    LogDirectoryOptions options =
        Fixture.OPTIONS
            .withCheckpointInterval(Duration.ofSeconds(2))
            .withJournalBytes(List.of(40_000, 256 << 10, 16 << 20).get(random.nextInt(3)));
    // With few chunks, tails are written all the time, and some appends find no memory.
    int chunks = List.of(4, 8, 1000).get(random.nextInt(3));
    isLarge = seed % 4 == 0;
    for (int i = 0; i < LOGS; i++) {
      replace(i);
    }
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedHost host = simulation.host("node");
      for (int i = 0; i < CRASHES; i++) {
        host.tasks()
            .start(
                "node",
                () -> serve(host, withMemory(varied(options, random), chunks), random.split()));
        simulation.runFor(Duration.ofMillis(random.nextInt(1, mostMsBetweenCrashes)));
        if (random.nextInt(4) > 0) {
          host.crash();
        } else {
          host.kill();
        }
        host.restart();
      }
      simulation.run(host, "last", () -> open(host, options).close());
      simulation.run(
          host,
          "look",
          () ->
              assertThat(host.disk().list(PATH)).noneMatch(name -> name.startsWith(Journal.FILE)));
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed, e);
    }
  }

  /// Settings that an operator may change between two starts.
  private static LogDirectoryOptions varied(LogDirectoryOptions options, SplittableRandom random) {
    return options
        .withLoad(new DirectoryLoad.Options(random.nextBoolean() ? 0 : -1, true))
        .withJournalRoot(Optional.of(Path.of("/journal")).filter(_ -> random.nextInt(3) == 0));
  }

  private static LogDirectoryOptions withMemory(LogDirectoryOptions options, int chunks) {
    LogDirectoryOptions.Budgets usual = options.withBudgets().budgets();
    WriteBuffers buffers = new WriteBuffers((long) chunks * WriteBuffers.CHUNK_BYTES);
    return options.withBudgets(
        new LogDirectoryOptions.Budgets(
            usual.producers(), usual.segments(), usual.openFiles(), buffers));
  }

  /// Opens the logs and checks what they hold.
  private LogDirectory open(SimulatedHost host, LogDirectoryOptions options) throws IOException {
    LogDirectory directory = LogDirectory.open(host, PATH, options);
    for (int i = 0; i < LOGS; i++) {
      PartitionLog log = open(directory, i);
      SortedMap<Long, Long> found = records(log);
      History history = histories.get(i);
      assertThat(history.allows(found)).as("log %d has %s of %s", i, found, history).isTrue();
      assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
      history.records.keySet().retainAll(found.keySet());
      history.flushed = log.logEndOffset();
    }
    return directory;
  }

  private static SortedMap<Long, Long> records(PartitionLog log) throws IOException {
    TreeMap<Long, Long> records = new TreeMap<>();
    long end = log.logEndOffset();
    List<Fixture.Stored> some = Fixture.read(log, 0, 100_000, end);
    while (!some.isEmpty()) {
      for (Fixture.Stored batch : some) {
        ByteBuffer bytes = batch.bytes();
        records.put(batch.baseOffset(), BatchHeader.maxTimestamp(bytes, bytes.position()));
      }
      some = Fixture.read(log, records.lastKey() + 1, 100_000, end);
    }
    return records;
  }

  private PartitionLog open(LogDirectory directory, int index) throws IOException {
    return directory.openLog(
        new TopicPartition("topic", index),
        ids[index],
        isLarge ? ConfigBuilder.from(CONFIG).segmentBytes(600_000).build() : CONFIG);
  }

  private void replace(int index) {
    ids[index] = new Uuid(1, nextTimestamp++);
    histories.set(index, new History());
  }

  private void serve(SimulatedHost host, LogDirectoryOptions options, SplittableRandom random)
      throws IOException {
    LogDirectory directory = open(host, options);
    for (int i = 0; i < LOGS; i++) {
      int index = i;
      SplittableRandom own = random.split();
      host.tasks().start("log " + i, () -> use(host, directory, index, own));
    }
  }

  private void use(SimulatedHost host, LogDirectory directory, int index, SplittableRandom random)
      throws IOException, InterruptedException {
    PartitionLog log =
        watched(directory.log(new TopicPartition("topic", index)).orElseThrow(), index);
    while (true) {
      switch (random.nextInt(60)) {
        case 0, 1 -> truncate(log, index, random);
        case 2 -> log = replace(directory, index);
        case 3, 4 -> checkReads(log, index);
        default -> {
          long timestamp = nextTimestamp++;
          histories.get(index).records.put(log.logEndOffset(), timestamp);
          DeferredFlushes flushes = new DeferredFlushes();
          boolean isDeferred = random.nextBoolean();
          Fixture.append(
              log,
              Fixture.batch(
                  1,
                  random.nextInt(1, random.nextInt(20) > 0 ? 700 : isLarge ? 100_000 : 18_000),
                  timestamp),
              isDeferred ? flushes : null);
          flushes.run();
        }
      }
      if (random.nextInt(3) > 0) {
        host.clock().sleep(Duration.ofNanos(random.nextInt(3_000_000)));
      }
    }
  }

  /// A reader gets every record, wherever the border between file and memory is.
  private void checkReads(PartitionLog log, int index) {
    History history = histories.get(index);
    assertThatCode(() -> assertThat(records(log)).isEqualTo(history.records))
        .as("log %d with %s", index, history)
        .doesNotThrowAnyException();
  }

  private PartitionLog watched(PartitionLog log, int index) {
    History history = histories.get(index);
    log.setListener(_ -> history.flushed = Math.min(log.flushedOffset(), history.cut));
    return log;
  }

  private void truncate(PartitionLog log, int index, SplittableRandom random) throws IOException {
    History history = histories.get(index);
    long end = Math.max(0, log.logEndOffset() - random.nextInt(5));
    history.flushed = Math.min(history.flushed, end);
    history.cut = end;
    log.truncateTo(end);
    history.cut = Long.MAX_VALUE;
    history.records.tailMap(end).clear();
  }

  private PartitionLog replace(LogDirectory directory, int index) throws IOException {
    replace(index);
    directory.deleteLog(new TopicPartition("topic", index));
    return watched(open(directory, index), index);
  }
}
