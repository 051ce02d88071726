package io.millrace.scenarios.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedJvm;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The broker in the simulator: the same seed gives the same run, event by event.
@Timeout(300)
@Tag("slow")
final class SimulatedBrokerTest {
  private static final int SEEDS = 12;

  @Test
  void theSameSeedGivesTheSameRunAndAnotherSeedAnother() {
    Set<Long> hashes = new HashSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      long hash = SimulatedRun.hash(seed);
      assertThat(SimulatedRun.hash(seed)).as("seed %d", seed).isEqualTo(hash);
      hashes.add(hash);
    }
    assertThat(hashes).hasSize(SEEDS);
  }

  /// The JVMs salt their hashes and compile differently: neither may change anything.
  @Test
  void theSameSeedGivesTheSameRunInAnotherProcess() throws Exception {
    List<List<String>> printed =
        SimulatedJvm.runAll(
            List.of(
                inAnotherProcess(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UnlockExperimentalVMOptions",
                    "-XX:hashCode=2"),
                inAnotherProcess("-XX:+UseParallelGC")));
    assertThat(printed.getLast()).isEqualTo(printed.getFirst());
    assertThat(printed.getLast()).hasSize(4).contains("3 " + SimulatedRun.hash(3));
  }

  private static SimulatedJvm inAnotherProcess(String... flags) {
    return new SimulatedJvm(List.of(flags), null, SimulatedRun.class, List.of("1", "2", "3", "4"));
  }
}
