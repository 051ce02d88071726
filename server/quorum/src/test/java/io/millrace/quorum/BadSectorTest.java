package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import io.millrace.quorum.file.ProvenAddress;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The files that a voter can do without.
final class BadSectorTest {
  private static final Path DIRECTORY = Path.of("/quorum");
  private static final Voter VOTER = new Voter(1, Uuid.ZERO, "CONTROLLER", "one", 9093);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("voter");

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void anUnreadableAddressIsProvenAgain() {
    simulation.run(
        host,
        "voter",
        () -> {
          host.disk().createDirectories(DIRECTORY);
          new ProvenAddress(host.disk(), DIRECTORY, VOTER, List.of()).note(VOTER);
          host.disk().breakSector(DIRECTORY.resolve("proven-address"), 0);

          ProvenAddress address = new ProvenAddress(host.disk(), DIRECTORY, VOTER, List.of());
          assertThat(address.holdsFor(VOTER)).isFalse();
          address.note(VOTER);
          assertThat(new ProvenAddress(host.disk(), DIRECTORY, VOTER, List.of()).holdsFor(VOTER))
              .isTrue();
        });
  }

  @Test
  void anUnreadableWitnessFileIsNamedWithTheWayOut() {
    simulation.run(
        host,
        "voter",
        () -> {
          host.disk().createDirectories(DIRECTORY);
          WitnessFile.open(host.disk(), DIRECTORY)
              .write(new WitnessFile.Content(true, new TreeMap<>()));
          host.disk().breakSector(DIRECTORY.resolve(WitnessFile.NAME), 0);

          assertThatThrownBy(() -> WitnessFile.open(host.disk(), DIRECTORY))
              .hasMessageContainingAll("/quorum/witness", "delete it");
        });
  }
}
