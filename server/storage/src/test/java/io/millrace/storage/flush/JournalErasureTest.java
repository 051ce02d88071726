package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The journal of a quiet directory is overwritten with zeros, in small steps.
final class JournalErasureTest {
  private static final Path PATH = Path.of("/data");
  private static final int BLOCK = Disk.DIRECT_BLOCK_BYTES;
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(16 << 20).build();

  /// Each takes one block of the journal.
  private static final int RECORDS = 300;

  private final Simulation simulation = new Simulation(7);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void allRecordsAreErasedButNeverManyAtOnce() {
    simulation.run(
        host,
        "erase",
        () -> {
          var _ = fillAndAwaitErasure();
          for (int left = usedBlocks(), steps = 0; left > 0; steps++) {
            host.clock().sleep(Duration.ofMillis(10));
            int before = left;
            left = usedBlocks();
            assertThat(before - left).isLessThan(RECORDS / 2);
            assertThat(steps).isLessThan(200);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 50})
  void aLossOfPowerMeanwhileLosesNothing(int more) {
    simulation.run(host, "write", () -> append(fillAndAwaitErasure(), more));
    host.crash();
    host.restart();
    simulation.run(
        host,
        "check",
        () -> {
          PartitionLog log = open();
          assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
          assertThat(Fixture.readAll(log, 0, 10_000)).hasSize(RECORDS + more);
        });
  }

  private PartitionLog fillAndAwaitErasure() throws IOException, InterruptedException {
    var firstTurn = host.clock().deadlineIn(Duration.ofMinutes(1));
    PartitionLog log = open();
    append(log, RECORDS);
    host.clock().sleep(Duration.ofNanos(firstTurn.remainingNanos(host.clock().nanos())));
    for (int steps = 0; usedBlocks() > RECORDS - 10; steps++) {
      host.clock().sleep(Duration.ofMillis(15));
      assertThat(steps).isLessThan(300);
    }
    assertThat(usedBlocks()).isGreaterThan(RECORDS / 2);
    return log;
  }

  private PartitionLog open() throws IOException {
    return LogDirectory.open(host, PATH, Fixture.OPTIONS.withJournalBytes(16 << 20))
        .openLog(new TopicPartition("a", 0), Fixture.TOPIC_ID, CONFIG);
  }

  private void append(PartitionLog log, int count) throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      Fixture.append(log, Fixture.batch(1, 100, host.clock().wallMs()));
      while (log.flushedOffset() < log.logEndOffset()) {
        host.clock().sleep(Duration.ofMillis(1));
      }
    }
  }

  private int usedBlocks() throws IOException {
    try (Disk.File file =
        host.disk().open(PATH.resolve(Journal.FILE + 0), Disk.OpenMode.EXISTING)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
      int count = 0;
      for (int at = 0; at < bytes.limit(); at += BLOCK) {
        count += bytes.slice(at, BLOCK).equals(zeros) ? 0 : 1;
      }
      return count;
    }
  }
}
