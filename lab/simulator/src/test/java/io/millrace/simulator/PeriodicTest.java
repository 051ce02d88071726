package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Periodic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicTest {
  @Test
  void roundsAreOnePauseApartAndClosingWaitsForTheOneUnderWay() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      List<Long> endSeconds = new ArrayList<>();
      Periodic periodic = new Periodic(host, "rounds");
      simulation.run(
          host,
          "owner",
          () -> {
            periodic.start(
                Duration.ofSeconds(10),
                () -> {
                  host.clock().sleep(Duration.ofSeconds(5));
                  endSeconds.add(Duration.ofNanos(simulation.nanos()).toSeconds());
                });
            host.clock().sleep(Duration.ofSeconds(27));
            periodic.close();
          });
      assertThat(endSeconds).containsExactly(15L, 30L);

      simulation.runFor(Duration.ofMinutes(1));
      assertThat(endSeconds).hasSize(2);
    }
  }
}
