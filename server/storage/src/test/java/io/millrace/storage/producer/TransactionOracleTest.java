package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.RandomTransactions;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Random histories of data, markers, truncations, damaged files, restarts and losses of power, in
/// the simulator: the log's transaction state always matches its batches.
final class TransactionOracleTest {
  private static final Path PATH = Path.of("/data");
  private static final Path LOG_PATH = PATH.resolve(Fixture.PARTITION.toString());

  @Test
  void behavesAsAList() {
    for (long seed = 1; seed <= 15 * Integer.getInteger("millrace.rounds", 1); seed++) {
      try {
        new Run(seed).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static final class Run {
    private final long seed;
    private final SplittableRandom random;
    private final RandomTransactions oracle;
    private final LogConfig config;
    private @Nullable LogDirectory directory;
    private @Nullable PartitionLog opened;
    private long highWatermark;
    private long flushed;

    Run(long seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.oracle = new RandomTransactions(random.split());
      this.config =
          ConfigBuilder.from(Fixture.CONFIG)
              .segmentBytes(random.nextInt(300, 5000))
              .indexIntervalBytes(random.nextInt(0, 1000))
              .durability(random.nextBoolean() ? Durability.FSYNC : Durability.REPLICATED)
              .build();
    }

    void run() {
      try (Simulation simulation = new Simulation(seed)) {
        SimulatedHost host = simulation.host("node");
        for (int life = 0; life < 8; life++) {
          simulation.run(host, "open", () -> open(host));
          simulation.run(host, "live", this::live);
          switch (random.nextInt(3)) {
            case 0 -> simulation.run(host, "close", () -> directory().close());
            case 1 -> {
              host.crash();
              host.restart();
            }
            default -> {
              host.kill();
              host.restart();
            }
          }
          simulation.run(host, "damage", () -> damage(host.disk()));
        }
        simulation.run(host, "last", () -> open(host));
      }
    }

    private LogDirectory directory() {
      if (directory == null) {
        throw new IllegalStateException("not open");
      }
      return directory;
    }

    private PartitionLog log() {
      if (opened == null) {
        throw new IllegalStateException("not open");
      }
      return opened;
    }

    private void open(SimulatedHost host) throws IOException {
      directory =
          LogDirectory.open(
              host, PATH, Fixture.withJournal().withCheckpointInterval(Duration.ofSeconds(2)));
      opened = directory.openLog(Fixture.PARTITION, Fixture.TOPIC_ID, config);
      assertThat(log().damage().cases()).noneMatch(RecoveryCase::isDamage);
      assertThat(log().logEndOffset()).isBetween(flushed, oracle.end());
      oracle.truncate(log().logEndOffset());
      highWatermark = log().logEndOffset();
      log().setHighWatermark(() -> highWatermark);
      check();
    }

    private void live() throws IOException {
      int steps = random.nextInt(5, 60);
      for (int i = 0; i < steps; i++) {
        switch (random.nextInt(30)) {
          case 0 -> log().flush();
          case 1 -> directory().checkpoint();
          case 2 -> truncate();
          case 3, 4, 5 -> commit();
          default -> oracle.step(log());
        }
        check();
      }
      flushed = log().flushedOffset();
    }

    private void commit() throws IOException {
      if (log().flushedOffset() == 0) {
        // A log that loses all its records begins again where they were committed, and knows no
        // producers.
        log().flush();
      }
      highWatermark += random.nextLong(log().logEndOffset() - highWatermark + 1);
      log().noteCommitted(highWatermark);
    }

    private void truncate() throws IOException {
      if (random.nextInt(3) == 0 && oracle.end() > 0) {
        long offset = Math.max(0, oracle.end() - random.nextInt(40));
        long end = oracle.batchAt(offset);
        log().truncateTo(offset);
        assertThat(log().logEndOffset()).isEqualTo(end);
        oracle.truncate(end);
        highWatermark = Math.min(highWatermark, end);
      }
    }

    private void check() throws IOException {
      assertThat(log().logEndOffset()).isEqualTo(oracle.end());
      assertThat(Math.min(highWatermark, log().firstUnstableOffset()))
          .as("last stable offset at high watermark %d", highWatermark)
          .isEqualTo(oracle.lastStableOffset(highWatermark));
      assertThat(log().activeProducers()).containsExactlyInAnyOrderElementsOf(oracle.active());
      for (Map.Entry<Long, RandomTransactions.Model> entry : oracle.models().entrySet()) {
        RandomTransactions.Model model = entry.getValue();
        List<RandomTransactions.Entry> window =
            log()
                .guarded
                .ask(
                    state ->
                        RandomTransactions.window(state.producers().get(entry.getKey()), model));
        assertThat(window).isEqualTo(model.window);
      }
      checkAborted(0, oracle.end());
      long fetchOffset = random.nextLong(oracle.end() + 1);
      checkAborted(fetchOffset, fetchOffset + random.nextInt(30));
    }

    private void checkAborted(long fetchOffset, long upperBound) throws IOException {
      List<AbortedTransaction> aborted =
          log().abortedTransactions(fetchOffset, upperBound).orThrow();
      assertThat(
              aborted.stream()
                  .map(one -> List.of(one.producerId(), one.firstOffset(), one.lastOffset())))
          .as("aborted from %d to %d", fetchOffset, upperBound)
          .isEqualTo(oracle.aborted(fetchOffset, upperBound));
    }

    /// Files that the log can rebuild may be missing or corrupt at the next start.
    private void damage(Disk disk) throws IOException {
      if (random.nextBoolean() || !disk.exists(LOG_PATH)) {
        return;
      }
      for (String name : disk.list(LOG_PATH)) {
        boolean isSpare = name.endsWith(LogNames.SNAPSHOT) || name.endsWith(".txnindex");
        if (isSpare && random.nextInt(3) == 0) {
          damage(disk, LOG_PATH.resolve(name));
        }
      }
    }

    private void damage(Disk disk, Path path) throws IOException {
      int kind = random.nextInt(4);
      if (kind == 0) {
        disk.delete(path);
        return;
      }
      try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
        if (kind == 1) {
          file.truncate(random.nextLong(file.size() + 1));
        } else if (kind == 2) {
          file.write(ByteBuffer.allocate(40), file.size());
        } else {
          file.write(ByteBuffer.allocate((int) file.size()), 0);
        }
      }
    }
  }
}
