package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.compaction.CompactionOptions;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RepairBesideCompactionTest {
  private static final Path DATA = Path.of("/data");
  private static final int KEYS = 20;
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).cleanupPolicy(false, true).segmentBytes(2 << 20).build();

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  /// Takes so long to find nothing that the compactor runs meanwhile.
  private record SlowReplicas(LogDirectory directory, Clock clock) implements OtherReplicas {
    @Override
    public Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException {
      directory.compactWith(
          new CompactionOptions(true, Duration.ofMillis(10), 1 << 20, Double.MAX_VALUE));
      clock.sleep(Duration.ofSeconds(5));
      return new Answer.Nobody();
    }

    @Override
    public void handOver(PartitionLog log, long lostFrom) {
      throw new AssertionError(log + " is given up");
    }
  }

  private void append(PartitionLog log, int key) throws IOException {
    RecordBatchBuilder batch = new RecordBatchBuilder();
    batch.append(host.clock().wallMs(), new byte[] {(byte) key}, new byte[100]);
    Fixture.append(log, batch.build());
  }

  /// A compacted segment whose last batch is damaged, and a dirty one.
  private PartitionLog damagedLog(LogDirectory directory) throws IOException {
    PartitionLog log = Fixture.openLog(directory, CONFIG);
    for (int key = 0; key < KEYS; key++) {
      append(log, key);
    }
    log.reshaping().roll(host.clock().wallMs());
    log.reshaping().noteCompacted(KEYS, log.reshaping().revision());
    for (int i = 0; i < 10 * KEYS; i++) {
      append(log, 0);
    }
    log.reshaping().roll(host.clock().wallMs());
    log.flush();
    try (Disk.File file = host.disk().open(Fixture.logFile(DATA, 0), Disk.OpenMode.EXISTING)) {
      file.write(ByteBuffer.wrap(new byte[] {99}), file.size() - 20);
    }
    return log;
  }

  @Test
  void aCompactionLeavesTheFilesOfARepairAlone() {
    simulation.run(
        host,
        "process",
        () -> {
          try (LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS)) {
            PartitionLog log = damagedLog(directory);

            var others = new SlowReplicas(directory, host.clock());
            assertThat(new SegmentRepair(log, others).run(0)).isTrue();

            host.clock().sleep(Duration.ofMinutes(2));
            assertThat(log.damage().lostOffsets()).containsExactly(new OffsetRange(KEYS - 1, KEYS));
            assertThat(Fixture.readAll(log, 0, 1 << 20))
                .as("compacted after the repair")
                .hasSizeBetween(KEYS - 1, KEYS + 1);
          }
        });
  }

  @Test
  void aThrottledCompactionHoldsUpNoDeletion() {
    simulation.run(
        host,
        "process",
        () -> {
          try (LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS)) {
            PartitionLog log = Fixture.openLog(directory, CONFIG);
            for (int i = 0; i < 5; i++) {
              Fixture.append(
                  log,
                  new RecordBatchBuilder()
                      .append(host.clock().wallMs(), new byte[1], new byte[300_000])
                      .build());
            }
            log.flush();
            directory.compactWith(
                new CompactionOptions(true, Duration.ofMillis(10), 1 << 20, 50_000));
            while (!log.reshaping().rewriting().isLocked()) {
              host.clock().sleep(Duration.ofMillis(100));
            }
            long began = host.clock().nanos();
            directory.deleteLog(Fixture.PARTITION);
            assertThat(Duration.ofNanos(host.clock().nanos() - began))
                .isLessThan(Duration.ofSeconds(1));
          }
        });
  }

  @Test
  void theNextLogOfThePartitionGetsNoFileOfARepair() {
    simulation.run(
        host,
        "process",
        () -> {
          try (LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS)) {
            PartitionLog log = damagedLog(directory);
            var others = new SlowReplicas(directory, host.clock());
            Tasks.Task repair =
                host.tasks()
                    .start(
                        "repair",
                        () -> {
                          var _ = catchThrowable(() -> new SegmentRepair(log, others).run(0));
                        });
            host.clock().sleep(Duration.ofSeconds(1));

            directory.deleteLog(Fixture.PARTITION);
            PartitionLog next = Fixture.openLog(directory, CONFIG);
            List<String> files = host.disk().list(next.path());
            repair.join();

            assertThat(host.disk().list(next.path())).isEqualTo(files);
          }
        });
  }
}
