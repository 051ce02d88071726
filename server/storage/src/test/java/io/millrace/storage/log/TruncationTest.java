package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.segment.DamagedBatchException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a truncation reads. An unreadable sector shows that: one that is read counts as damage.
final class TruncationTest {
  private static final Path DATA = Path.of("/data");
  private static final int VALUE_BYTES = 2 * Disk.DIRECT_BLOCK_BYTES;
  private static final int BATCH_BYTES = Fixture.batch(1, VALUE_BYTES, 0).remaining();
  private static final int PER_SEGMENT = 100;
  private static final int BATCHES = 2 * PER_SEGMENT;
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(PER_SEGMENT * BATCH_BYTES).build();

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  private interface Life {
    void run(PartitionLog log) throws IOException;
  }

  private void live(Life life) {
    simulation.run(
        host,
        "process",
        () -> {
          try (LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS)) {
            life.run(Fixture.openLog(directory, CONFIG));
          }
        });
  }

  /// The timestamps rise, except that of batch 150, which is the largest.
  private void write() {
    live(
        log -> {
          for (int i = 0; i < BATCHES; i++) {
            Fixture.append(log, Fixture.batch(1, VALUE_BYTES, i == 150 ? 1_000 : i));
          }
        });
  }

  private void breakHeader(int offset) {
    host.disk()
        .breakSector(
            Fixture.logFile(DATA, offset - offset % PER_SEGMENT),
            (long) (offset % PER_SEGMENT) * BATCH_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {150, 151, 152, 197})
  void readsNeitherEarlierSegmentsNorTheBeginningOfTheLast(int end) {
    write();
    live(
        log -> {
          breakHeader(3);
          breakHeader(PER_SEGMENT + 3);

          log.truncateTo(end);

          assertThat(log.logEndOffset()).isEqualTo(end);
          assertThat(log.view().segments().active().maxTimestamp())
              .isEqualTo(end > 150 ? 1_000 : end - 1);
          Fixture.append(log, Fixture.batch(1, VALUE_BYTES, 0));
          assertThat(Fixture.read(log, end - 1, 1 << 20, end + 1)).hasSize(2);
        });
  }

  @Test
  void anUnreadableSectorAtTheCutIsDamageAndFailsNoDirectory() {
    write();
    live(
        log -> {
          breakHeader(BATCHES - 3);

          assertThatThrownBy(() -> log.truncateTo(BATCHES - 3))
              .isInstanceOf(DamagedBatchException.class);

          assertThat(log.isOffline()).isFalse();
          assertThat(log.logEndOffset()).isEqualTo(BATCHES);
          LogMarks.settleLate(log);
          assertThat(host.disk().exists(log.path().resolve(LogNames.BEING_TRUNCATED))).isFalse();
        });
  }

  @Test
  void aTransactionWhoseMarkerWasLostIsOpenAgainAfterATruncationAtTheLoss() {
    live(
        log -> {
          Fixture.appendInTransaction(log, 7, 0, 0, 1);
          log.reshaping().roll(0);
          Fixture.end(log, 7, 0, false);
          log.reshaping().roll(0);
          Fixture.append(log, Fixture.batch(1, VALUE_BYTES, 0));
        });
    simulation.run(host, "loss", () -> host.disk().delete(Fixture.logFile(DATA, 1)));
    live(
        log -> {
          log.truncateTo(log.damage().lostFrom());

          assertThat(log.logEndOffset()).isOne();
          assertThat(log.view().firstUndecidedOffset()).isZero();
        });
  }
}
