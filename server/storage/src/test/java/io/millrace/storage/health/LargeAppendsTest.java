package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LargeAppendsTest {
  private static final Path DATA = Path.of("/data");

  /// Each append writes to its file.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();

  @Test
  void fewOfThemStayInADiskThatHangs() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      List<PartitionLog> logs = new ArrayList<>();
      simulation.run(
          host,
          "open",
          () -> {
            LogDirectory directory = LogDirectory.open(host, DATA, Fixture.OPTIONS);
            logs.add(directory.openLog(new TopicPartition("t", 0), Fixture.TOPIC_ID, CONFIG));
          });
      PartitionLog log = logs.getFirst();
      List<String> outcomes = new ArrayList<>();
      host.disk().faults().freeze(DATA);
      for (int i = 0; i < 50; i++) {
        host.tasks()
            .start(
                "producer",
                () -> {
                  try {
                    Fixture.append(log, Fixture.batch(1, 10_000, 0));
                    outcomes.add("stored");
                  } catch (LogDirectoryHangsException e) {
                    outcomes.add("refused");
                  }
                });
      }
      simulation.runFor(Duration.ofSeconds(1));
      assertThat(outcomes).isEmpty();

      simulation.run(host, "watch", () -> log.home().health().enter(DirectoryState.IO_HANGS));
      simulation.runFor(Duration.ofMillis(1));
      assertThat(outcomes).isEqualTo(Collections.nCopies(34, "refused"));

      host.disk().faults().thaw();
      simulation.runFor(Duration.ofSeconds(10));
      assertThat(outcomes).filteredOn("stored"::equals).hasSize(16);
    }
  }
}
