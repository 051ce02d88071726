package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DamageReportsTest {
  @Test
  void aClientThatRetriesDoesNotShortenThePauseOfARepair() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      DamageReports reports = new DamageReports(host.clock());
      simulation.run(
          host,
          "repairs",
          () -> {
            reports.add(Fixture.PARTITION, 5);
            reports.addLater(
                new DamageReports.Location(Fixture.PARTITION, 5), Duration.ofSeconds(8));
            reports.add(Fixture.PARTITION, 5);
            assertThat(reports.take()).isNotNull();
          });
      assertThat(Duration.ofNanos(simulation.nanos()))
          .isGreaterThanOrEqualTo(Duration.ofSeconds(8));
    }
  }
}
