package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LargeRequestsTest {
  @Test
  void aClientThatTakesItsResponseSlowlyKeepsNobodyWaitingForLong() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("a");
      simulation.run(
          host,
          "requests",
          () -> {
            LargeRequests large = new LargeRequests(host.clock(), 0);
            LargeRequests.Turn slow = large.begin().orElseThrow();
            // While it is handled, no other request gets a turn.
            assertThat(large.begin()).isEmpty();
            large.handled(slow);
            long start = host.clock().nanos();
            Optional<LargeRequests.Turn> next = large.begin();
            assertThat(next).isPresent();
            assertThat(Duration.ofNanos(host.clock().nanos() - start))
                .isLessThan(Duration.ofSeconds(3));
            large.end(slow); // it ends nobody else's turn
            assertThat(large.begin()).isEmpty();
            large.end(next.get());
            assertThat(large.begin()).isPresent();
          });
    }
  }
}
