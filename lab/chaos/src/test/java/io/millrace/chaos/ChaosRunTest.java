package io.millrace.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.cluster.Scenario;
import io.millrace.chaos.cluster.Storage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A short end-to-end run. Its results are kept under `target/runs`.
@Tag("chaos")
class ChaosRunTest {
  @Test
  @Timeout(600)
  void threeNodesSurviveKillsAndPauses() throws Exception {
    check(false, false, false);
  }

  @Test
  @Timeout(600)
  void theyDoSoWithMillracesOwnClientInACrowd() throws Exception {
    assertThat(check(true, false, true).text()).contains("crowd: ");
  }

  @Test
  @Timeout(600)
  void theyDoSoWithTieredTopics() throws Exception {
    assertThat(check(false, true, false).text()).containsPattern("tiering: [1-9]\\d* cold reads");
  }

  private static ChaosReport check(boolean isOwnOnly, boolean isTiered, boolean hasCrowd)
      throws Exception {
    Repository repository = Repository.find();
    Path runs = Files.createDirectories(ChaosSettings.runs(repository));
    Path folder = Files.createTempDirectory(runs, "test-");
    ChaosSettings settings =
        new ChaosSettings(
            3,
            Duration.ofSeconds(isTiered ? 30 : 8),
            1,
            List.of(Scenario.KILL_LEADER, Scenario.KILL_CONTROLLER, Scenario.PAUSE),
            new Storage("fsync", isTiered),
            300,
            repository,
            folder);
    ChaosReport report = new ChaosRun(settings, isOwnOnly, hasCrowd, System.out::println).run();
    assertThat(report.isClean()).as(report.text()).isTrue();
    assertThat(report.episodes()).isNotEmpty();
    assertThat(report.summaries())
        .filteredOn(summary -> summary.contains("dead letters"))
        .hasSize(isOwnOnly ? 0 : 2)
        .noneMatch(summary -> summary.contains(" 0 dead letters"));
    assertThat(report.session().recording().acknowledged()).isGreaterThan(1_000);
    return report;
  }
}
