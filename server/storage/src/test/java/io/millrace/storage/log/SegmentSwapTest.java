package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.compaction.CompactionOptions;
import io.millrace.storage.compaction.CompactionTest;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Power is lost, or the process dies, at any moment of a compaction while the log is appended to:
/// afterwards the log is intact, and compaction resumes.
@Tag("slow")
class SegmentSwapTest {
  private static final int SEEDS = 40 * Integer.getInteger("millrace.rounds", 1);
  private static final Path PATH = Path.of("/data");
  private static final int KEYS = 20;

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG)
          .cleanupPolicy(false, true)
          .segmentBytes(3_000)
          .indexIntervalBytes(200)
          .fileDeleteDelayMs(60_000)
          .compaction(new LogConfig.Compaction(0, 0, Long.MAX_VALUE, Long.MAX_VALUE))
          .build();

  /// The keys of all records that were ever appended. The value of each is its offset.
  private final List<String> keys = new ArrayList<>();

  private long flushed;

  private enum Trouble {
    NONE,
    /// There is only occasionally space for a checkpoint.
    FULL,
    /// Some time after the start, the disk fails.
    FAILING
  }

  private Trouble trouble = Trouble.NONE;

  @Test
  void everyMomentIsAGoodOneToDie() {
    runAll(Trouble.NONE);
  }

  /// A full disk neither fails the log directory nor leaves a swap that a start would do again.
  @Test
  void aCheckpointMayFindNoRoom() {
    runAll(Trouble.FULL);
  }

  /// The next start finishes the swap that the disk failure interrupted.
  @Test
  void theDiskMayFailMeanwhile() {
    runAll(Trouble.FAILING);
  }

  private static void runAll(Trouble trouble) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SegmentSwapTest test = new SegmentSwapTest();
      test.trouble = trouble;
      test.run(seed);
    }
  }

  private void run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedHost host = simulation.host("node");
      for (int i = 0; i < 3; i++) {
        host.tasks().start("node", () -> serve(host, random.split()));
        simulation.runFor(Duration.ofNanos(random.nextLong(40_000_000)));
        if (random.nextBoolean()) {
          host.crash();
        } else {
          host.kill();
        }
        host.restart();
      }
      simulation.run(host, "last", () -> open(host).close());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed, e);
    }
  }

  private LogDirectory open(Host host) throws IOException {
    LogDirectory directory = LogDirectory.open(host, PATH, Fixture.withJournal());
    PartitionLog log = directory.openLog(Fixture.PARTITION, Fixture.TOPIC_ID, CONFIG);
    assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
    long end = log.logEndOffset();
    assertThat(end).isBetween(flushed, (long) keys.size());
    keys.subList((int) end, keys.size()).clear();
    Map<String, String> expected = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      expected.put(keys.get(i), String.valueOf(i));
    }
    assertThat(CompactionTest.committed(log, 0)).isEqualTo(expected);
    return directory;
  }

  private void serve(SimulatedHost host, SplittableRandom random)
      throws IOException, InterruptedException {
    FaultyDisk disk = new FaultyDisk(host.disk());
    SplittableRandom room = random.split();
    disk.hasRoomFor =
        path ->
            trouble != Trouble.FULL
                || !String.valueOf(path.getFileName()).startsWith(DirectoryCheckpoint.FILE)
                || room.nextInt(3) == 0;
    LogDirectory directory = open(Fixture.withDisk(host, disk));
    PartitionLog log = directory.log(Fixture.PARTITION).orElseThrow();
    log.setListener(_ -> flushed = Math.max(flushed, log.flushedOffset()));
    directory.compactWith(new CompactionOptions(true, Duration.ofMillis(2), 4_000, 1e9));
    while (!directory.isFailed()) {
      disk.failsForce |= trouble == Trouble.FAILING && random.nextInt(200) == 0;
      append(log, "key-" + random.nextInt(KEYS));
      if (random.nextInt(4) == 0) {
        host.clock().sleep(Duration.ofNanos(random.nextInt(1_000_000)));
      }
    }
    assertThat(disk.failsForce).isTrue();
  }

  private void append(PartitionLog log, String key) throws IOException {
    keys.add(key);
    try {
      Fixture.append(
          log,
          new RecordBatchBuilder()
              .append(1, bytes(key), bytes(String.valueOf(keys.size() - 1)))
              .build());
    } catch (LogDirectoryFailedException e) {
      assertThat(trouble).isEqualTo(Trouble.FAILING);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
