package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Logs in the simulator: flushed records survive a power loss, and a seed replays a run.
final class SimulatedLogTest {
  private static final Path PATH = Path.of("/data");
  private static final int PARTITIONS = 3;
  private static final int ROUNDS = 6;

  private static final LogDirectoryOptions OPTIONS =
      Fixture.withJournal().withCheckpointInterval(Duration.ofSeconds(2));

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(5000).indexIntervalBytes(500).build();

  /// The outside view of the partitions: how many batches were sent to each, and how many of them
  /// are known to be on stable storage.
  private final int[] sent = new int[PARTITIONS];

  private final int[] flushed = new int[PARTITIONS];

  @Test
  @Tag("slow")
  void flushedBatchesOutliveTheLossOfPower() {
    for (long seed = 1; seed <= 8 * Integer.getInteger("millrace.rounds", 1); seed++) {
      run(seed);
    }
  }

  @Test
  void aSeedReplaysARun() {
    assertThat(run(99)).isEqualTo(run(99)).isNotEqualTo(run(98));
  }

  /// Power is lost while segments are truncated. No checkpoint contains the log.
  @Test
  void aLogThatWasBeingCutHasNoGap() {
    for (long seed = 1; seed <= 60; seed++) {
      try (Simulation simulation = new Simulation(seed)) {
        SimulatedHost host = simulation.host("node");
        host.disk().faults().slow(Duration.ofMillis(10));
        List<PartitionLog> opened = new ArrayList<>();
        simulation.run(
            host,
            "append",
            () -> {
              PartitionLog log = Fixture.openLog(LogDirectory.open(host, PATH, OPTIONS), CONFIG);
              for (int i = 0; i < 8; i++) {
                Fixture.append(log, Fixture.batch(2, 2_000, i));
              }
              log.flush();
              opened.add(log);
            });
        host.tasks().start("cut", () -> opened.getFirst().truncateTo(3));
        simulation.runFor(Duration.ofMillis(seed));
        host.crash();
        host.restart();
        simulation.run(
            host,
            "look",
            () -> {
              try (LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS)) {
                PartitionLog log = Fixture.openLog(directory, CONFIG);
                assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
              }
            });
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  @Test
  void theBackgroundJobFlushesExpiresAndDeletes() {
    LogConfig config =
        ConfigBuilder.from(CONFIG)
            .durability(Durability.REPLICATED)
            .flushMs(3_000)
            .retentionMs(60_000)
            .messageTimestampBeforeMaxMs(Long.MAX_VALUE)
            .fileDeleteDelayMs(5_000)
            .build();
    try (Simulation simulation = new Simulation(5)) {
      SimulatedHost host = simulation.host("node");
      List<PartitionLog> opened = new ArrayList<>();
      List<LogDirectory> directories = new ArrayList<>();
      simulation.run(
          host,
          "append",
          () -> {
            LogDirectory directory =
                LogDirectory.open(
                    host,
                    PATH,
                    OPTIONS
                        .withRetentionCheckInterval(Duration.ofSeconds(20))
                        .withProducerExpiration(Duration.ofMinutes(20))
                        .withProducerCheckInterval(Duration.ofMinutes(2)));
            PartitionLog log = Fixture.openLog(directory, config);
            log.append(Fixture.batch(5, 400, host.clock().wallMs()), 0, AppendOrigin.CLIENT);
            log.append(Fixture.ofProducer(1, 0, 0, 2), 0, AppendOrigin.CLIENT);
            opened.add(log);
            directories.add(directory);
          });
      PartitionLog log = opened.getFirst();
      simulation.runFor(Duration.ofSeconds(1));
      assertThat(log.flushedOffset()).isZero();
      simulation.runFor(Duration.ofSeconds(5));
      assertThat(log.flushedOffset()).isEqualTo(7);
      simulation.runFor(Duration.ofSeconds(40));
      assertThat(log.logStartOffset()).isZero();
      simulation.runFor(Duration.ofSeconds(45));
      assertThat(log.logStartOffset()).isEqualTo(7);
      simulation.run(
          host,
          "look",
          () ->
              assertThat(host.disk().list(PATH.resolve("orders-3")))
                  .contains("00000000000000000007.log")
                  .doesNotContain("00000000000000000000.log.deleted"));
      simulation.runFor(Duration.ofMinutes(15));
      assertThat(log.activeProducers()).isNotEmpty();
      simulation.runFor(Duration.ofMinutes(7));
      assertThat(log.activeProducers()).isEmpty();
      simulation.run(host, "close", () -> directories.getFirst().close());
    }
  }

  @Test
  void aClockThatIsSetBackDelaysNoFlush() {
    LogConfig config =
        ConfigBuilder.from(CONFIG).durability(Durability.REPLICATED).flushMs(3_000).build();
    try (Simulation simulation = new Simulation(5)) {
      SimulatedHost host = simulation.host("node");
      List<PartitionLog> opened = new ArrayList<>();
      simulation.run(
          host,
          "append",
          () -> {
            opened.add(Fixture.openLog(LogDirectory.open(host, PATH, OPTIONS), config));
            Fixture.append(opened.getFirst(), Fixture.batch(5, 400, 1));
          });
      host.jumpWallClock(Duration.ofHours(-1));
      simulation.runFor(Duration.ofSeconds(6));
      assertThat(opened.getFirst().flushedOffset()).isEqualTo(5);
    }
  }

  private long run(long seed) {
    Arrays.fill(sent, 0);
    Arrays.fill(flushed, 0);
    try (Simulation simulation = new Simulation(seed)) {
      SplittableRandom random = new SplittableRandom(seed);
      SimulatedHost host = simulation.host("node");
      for (int round = 0; round < ROUNDS; round++) {
        host.tasks().start("node", () -> serve(host, random.split()));
        simulation.runFor(Duration.ofMillis(random.nextInt(1, 8_000)));
        if (random.nextBoolean()) {
          host.crash();
        } else {
          host.kill();
        }
        host.restart();
      }
      simulation.run(host, "last", () -> open(host).close());
      return simulation.traceHash();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed, e);
    }
  }

  /// Opens the logs and checks what they hold.
  private LogDirectory open(SimulatedHost host) throws IOException {
    LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS);
    for (int i = 0; i < PARTITIONS; i++) {
      PartitionLog log =
          directory.openLog(new TopicPartition("topic", i), Fixture.TOPIC_ID, CONFIG);
      assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
      int batches = (int) (log.logEndOffset() / 2);
      assertThat(batches).isBetween(flushed[i], sent[i]);
      assertThat(log.flushedOffset()).isEqualTo(log.logEndOffset());
      assertThat(Fixture.readAll(log, 0, 10_000)).hasSize(batches);
      sent[i] = batches;
      flushed[i] = batches;
    }
    return directory;
  }

  private void serve(SimulatedHost host, SplittableRandom random)
      throws IOException, InterruptedException {
    LogDirectory directory = open(host);
    List<PartitionLog> logs = new ArrayList<>(directory.logs());
    for (int i = 0; i < PARTITIONS; i++) {
      int index = i;
      PartitionLog log = logs.get(i);
      log.setListener(_ -> flushed[index] = (int) (log.flushedOffset() / 2));
    }
    while (true) {
      int i = random.nextInt(PARTITIONS);
      for (int retry = Math.max(0, sent[i] - random.nextInt(3)); retry < sent[i]; retry++) {
        AppendResult again = Fixture.append(logs.get(i), Fixture.ofProducer(i, 0, 2 * retry, 2));
        assertThat(again.duplicate()).isTrue();
        assertThat(again.baseOffset()).isEqualTo(2L * retry);
      }
      int next = sent[i]++;
      AppendResult result = Fixture.append(logs.get(i), Fixture.ofProducer(i, 0, 2 * next, 2));
      assertThat(result.baseOffset()).isEqualTo(2L * next);
      host.clock().sleep(Duration.ofMillis(random.nextInt(40)));
    }
  }
}
