package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An index holds nothing that its segment lacks, so a bad sector in it fails no directory.
final class BadIndexSectorTest {
  private static final Path DATA = Path.of("/data");
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).indexIntervalBytes(1).build();
  private static final int ROUNDS = 10;

  /// A record, and an aborted transaction of one record.
  private static final int OFFSETS_PER_ROUND = 3;

  private static final long FAR_FUTURE_MS = 1L << 50;

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  @ParameterizedTest
  @CsvSource({
    ".index, false",
    ".index, true",
    ".timeindex, false",
    ".timeindex, true",
    ".txnindex, false",
    ".txnindex, true"
  })
  void theActiveSegmentTakesMoreRecords(String suffix, boolean isReopened) {
    simulation.run(
        host,
        "node",
        () -> {
          LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS);
          PartitionLog log = Fixture.openLog(directory, CONFIG);
          append(log, 0);
          directory.checkpoint();
          if (isReopened) {
            directory.close();
            directory = LogDirectory.open(host, DATA, Fixture.OPTIONS);
            log = Fixture.openLog(directory, CONFIG);
          }
          log.view().segments().active().timeIndex().file().dropCache();
          host.disk().breakSector(Fixture.file(DATA, 0, suffix), 0);

          append(log, ROUNDS);
          directory.checkpoint();

          checkWhole(log);
          directory.close();
          try (LogDirectory again = LogDirectory.open(host, DATA, Fixture.OPTIONS)) {
            checkWhole(Fixture.openLog(again, CONFIG));
          }
        });
  }

  private static void append(PartitionLog log, int firstRound) throws IOException {
    for (int round = firstRound; round < firstRound + ROUNDS; round++) {
      Fixture.append(log, Fixture.batch(1, 100, FAR_FUTURE_MS + round));
      Fixture.appendInTransaction(log, 7, 0, round, 1);
      Fixture.end(log, 7, 0, false);
    }
    log.flush();
  }

  private static void checkWhole(PartitionLog log) throws IOException {
    long end = 2 * ROUNDS * OFFSETS_PER_ROUND;
    assertThat(Fixture.readAll(log, 0, 1))
        .extracting(Fixture.Stored::baseOffset)
        .containsExactlyElementsOf(LongStream.range(0, end).boxed().toList());
    assertThat(log.localAbortedTransactions(0, end)).hasSize(2 * ROUNDS);
    for (int round = 0; round < 2 * ROUNDS; round++) {
      assertThat(log.offsetForTimestamp(FAR_FUTURE_MS + round, end).orThrow())
          .map(TimestampAndOffset::offset)
          .contains((long) round * OFFSETS_PER_ROUND);
    }
  }
}
