package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A busy log whose power fails while it has unacknowledged bytes both in the page cache and on the
/// disk. A hole between them would look like damage.
final class WriteOrderTest {
  private static final Path DATA = Path.of("/data");

  @ParameterizedTest
  @CsvSource({"true, 100000000", "true, 700000", "false, 1500000"})
  @Tag("slow")
  void aLossOfPowerLeavesNoHole(boolean usesDirectIo, int segmentBytes) {
    LogConfig config = ConfigBuilder.from(Fixture.CONFIG).segmentBytes(segmentBytes).build();
    for (int seed = 1; seed <= 40; seed++) {
      LogDirectoryOptions options =
          Fixture.withJournal().withBudgets().withLoad(new DirectoryLoad.Options(0, usesDirectIo));
      try (Simulation simulation = new Simulation(seed)) {
        SimulatedHost host = simulation.host("node");
        SplittableRandom random = new SplittableRandom(seed);
        simulation.run(
            host,
            "append",
            () ->
                append(
                    host, Fixture.openLog(LogDirectory.open(host, DATA, options), config), random));
        host.crash();
        host.restart();
        simulation.run(
            host,
            "open",
            () ->
                assertThat(
                        Fixture.openLog(LogDirectory.open(host, DATA, options), config)
                            .damage()
                            .cases())
                    .noneMatch(RecoveryCase::isDamage));
      }
    }
  }

  private static void append(SimulatedHost host, PartitionLog log, SplittableRandom random)
      throws IOException, InterruptedException {
    Fixture.append(log, Fixture.batch(1, 10, 1));
    host.clock().sleep(Duration.ofMillis(150));
    for (int left = random.nextInt(2, 40); left > 0; left--) {
      Fixture.append(
          log, Fixture.batch(1, random.nextInt(1, random.nextBoolean() ? 20_000 : 500_000), 1));
      host.clock().sleep(Duration.ofNanos(random.nextInt(500_000)));
    }
  }
}
