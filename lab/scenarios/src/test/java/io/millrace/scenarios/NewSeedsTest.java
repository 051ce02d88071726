package io.millrace.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedSeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Gives the simulations new seeds in turns, for the time in the property `seeds.time`. A seed that
/// fails is added to those of [FailedSeedsTest].
@Tag("seeds")
final class NewSeedsTest {
  private static final Pattern FAILED = Pattern.compile("^seed (\\d+) failed");

  @Test
  void newSeedsPass() throws Exception {
    Instant end =
        Instant.now().plus(Duration.parse("PT" + System.getProperty("seeds.time", "10m")));
    int processors = Math.max(2, Runtime.getRuntime().availableProcessors());
    Map<Simulations, Long> counts = new EnumMap<>(Simulations.class);
    List<String> failures = new ArrayList<>();
    long next = new Random().nextLong(1_000_000, 1L << 40);
    Queue<Simulations> turns = new ArrayDeque<>(List.of(Simulations.values()));
    while (Instant.now().isBefore(end)) {
      Simulations simulation = turns.remove();
      turns.add(simulation);
      long count = (long) simulation.seedsInATurn * processors;
      List<String> lines = SimulatedSeeds.runInJvms(simulation.program, next, count);
      remember(simulation, lines);
      failures.addAll(lines);
      counts.merge(simulation, count, Long::sum);
      next += count;
    }
    System.out.println("Seeds tried: " + counts);
    assertThat(String.join("\n", failures)).isEmpty();
  }

  private static void remember(Simulations simulation, List<String> failures) throws IOException {
    List<String> lines =
        failures.stream()
            .flatMap(line -> FAILED.matcher(line).results())
            .map(seed -> simulation + " " + seed.group(1))
            .distinct()
            .toList();
    Files.write(Simulations.FAILED_SEEDS, lines, StandardOpenOption.APPEND);
    lines.forEach(line -> System.out.println("Added to " + Simulations.FAILED_SEEDS + ": " + line));
  }
}
