package io.millrace.scenarios.queue;

import io.millrace.checker.Report;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the checks of queues themselves: [SimulatedQueuesRun] finds every [PlantedQueueBug], as
/// the anomaly that it causes.
@Tag("slow")
class PlantedQueueBugsTest {
  private static final int SEEDS = 1_000;

  /// One for each pass of the checker.
  @ParameterizedTest
  @EnumSource(
      names = {
        "FINISHES_RELEASED",
        "DELIVERS_ABORTED",
        "RELEASES_ACCEPTED",
        "LOADS_ONLY_THE_START",
        "IGNORES_LOCK_DURATION",
        "IGNORES_KEYS",
        "IGNORES_BACKOFF"
      })
  @Timeout(3600)
  void bugsAreFound(PlantedQueueBug bug) {
    find(bug);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  @Timeout(3600)
  void allAreFound(PlantedQueueBug bug) {
    find(bug);
  }

  private static void find(PlantedQueueBug bug) {
    int tried = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      if (bug.suits(QueueSetup.of(seed))) {
        tried++;
        Report report = SimulatedQueuesRun.check(seed, new PlantedQueueMessages(bug, seed));
        if (report.has(bug.anomaly)) {
          System.out.printf(
              "%-24s seed %3d, run %2d: %s%n",
              bug, seed, tried, report.toString().lines().findFirst().orElseThrow());
          return;
        }
      }
    }
    throw new AssertionError("%s causes no %s in %d runs".formatted(bug, bug.anomaly, tried));
  }
}
