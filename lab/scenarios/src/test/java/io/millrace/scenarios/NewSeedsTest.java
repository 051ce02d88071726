package io.millrace.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.scenarios.oracle.Excuses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;

/// Gives the simulations new seeds in turns, for the time in the property `seeds.time`. A seed that
/// fails is added to those of [FailedSeedsTest]. The property `millrace.start` chooses the seeds;
/// without it they are random.
@Tag("seeds")
final class NewSeedsTest {
  private static final Pattern FAILED = Pattern.compile("^seed (\\d+) failed");

  @Test
  @Timeout(value = 365, unit = TimeUnit.DAYS) // The property limits the time.
  void newSeedsPass(TestReporter reporter) throws Exception {
    Instant end =
        Instant.now().plus(Duration.parse("PT" + System.getProperty("seeds.time", "10m")));
    int processors = Math.max(2, Runtime.getRuntime().availableProcessors());
    Map<Simulations, Integer> counts = new EnumMap<>(Simulations.class);
    List<String> failures = new ArrayList<>();
    List<String> ofSwarm = new ArrayList<>();
    long start = Long.getLong("millrace.start", new Random().nextLong());
    long next = new SplittableRandom(start).nextLong(1_000_000, 1L << 40);
    reporter.publishEntry("first seed", Long.toString(next));
    // The swarm has every other turn. A short run reaches only the first of the others.
    Queue<Simulations> turns = new ArrayDeque<>();
    Series.rotated(List.copyOf(EnumSet.complementOf(EnumSet.of(Simulations.SWARM))))
        .forEach(each -> turns.addAll(List.of(each, Simulations.SWARM)));
    while (Instant.now().isBefore(end)) {
      Simulations simulation = turns.remove();
      turns.add(simulation);
      long count = (long) simulation.seedsInATurn * processors;
      SimulatedSeeds.Results results =
          SimulatedSeeds.runInJvms(simulation.program, next, count, end.toEpochMilli());
      remember(simulation, results.failures(), reporter);
      failures.addAll(results.failures());
      counts.merge(simulation, results.summaries().size(), Integer::sum);
      ofSwarm.addAll(simulation == Simulations.SWARM ? results.summaries() : List.of());
      next += count;
    }
    reporter.publishEntry("seeds that have passed", counts.toString());
    reporter.publishEntry("records that the swarm has excused", Excuses.total(ofSwarm));
    assertThat(String.join("\n", failures)).isEmpty();
  }

  private static void remember(Simulations simulation, List<String> failures, TestReporter reporter)
      throws IOException {
    List<String> lines =
        failures.stream()
            .flatMap(line -> FAILED.matcher(line).results())
            .map(seed -> simulation + " " + seed.group(1))
            .distinct()
            .toList();
    Files.write(Simulations.FAILED_SEEDS, lines, StandardOpenOption.APPEND);
    lines.forEach(line -> reporter.publishEntry("added to " + Simulations.FAILED_SEEDS, line));
  }
}
