package io.millrace.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the seeds that have once found a fault.
@Tag("long")
final class FailedSeedsTest {
  static List<Arguments> seeds() throws IOException {
    return Series.rotated(Files.readAllLines(Simulations.FAILED_SEEDS).reversed()).stream()
        .map(line -> line.split(" ", 2))
        .map(words -> Arguments.of(Simulations.valueOf(words[0]), Long.valueOf(words[1])))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void passes(Simulations simulation, long seed) {
    assertThat(simulation.run.apply(seed).summary()).isNotEmpty();
  }
}
