package io.millrace.scenarios.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedJvm;
import io.millrace.scenarios.cluster.SimulatedClusterRun;
import io.millrace.scenarios.swarm.SwarmRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the checks themselves: the simulated cluster finds every [PlantedBug].
@Tag("slow")
class PlantedBugsTest {
  private static final int SEEDS = 1_000;

  /// One bug each in replication, in a broker and in transactions, which the first seeds find.
  private static final Set<PlantedBug> SAMPLE =
      EnumSet.of(
          PlantedBug.ACKNOWLEDGES_BEFORE_REPLICATION,
          PlantedBug.NO_DEDUPLICATION,
          PlantedBug.SHOWS_ABORTED);

  @TempDir private Path directory;

  static List<PlantedBug> bugs() {
    return Series.sample(
        Stream.concat(SAMPLE.stream(), Stream.of(PlantedBug.values())).distinct().toList(),
        SAMPLE.size());
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @Timeout(3600)
  void isFound(PlantedBug bug) throws Exception {
    String line =
        bug.omission().isPresent()
            ? findWithout(bug, bug.omission().get())
            : PlantedBugsRun.search(bug, SEEDS);
    System.out.println(line);
    assertThat(PlantedBugsRun.isFound(line)).as(line).isTrue();
  }

  /// Most bugs are planted only in the long run, so a renamed method would be noticed late.
  @Test
  void everyOmissionMatchesTheCode() {
    assertThat(Stream.of(PlantedBug.values()).flatMap(bug -> bug.omission().stream()))
        .isNotEmpty()
        .allSatisfy(each -> assertThatCode(() -> each.write(directory)).doesNotThrowAnyException());
  }

  /// The planting mechanism changes nothing by itself. The code that this bug omits is present in
  /// this JVM.
  @Test
  void seedsPassWithoutTheBug() {
    PlantedBug absent = PlantedBug.ACKNOWLEDGES_BEFORE_COMMIT;
    for (long seed : Series.sample(List.of(0L, 1L), 1)) {
      assertThat(SimulatedClusterRun.run(seed, new PlantedBugs(absent, seed)))
          .isEqualTo(SimulatedClusterRun.run(seed));
    }
  }

  @Test
  void aSingleDeedPassesWithoutTheBug() {
    for (long seed : Series.sample(LongStream.range(0, 100).boxed().toList(), 1)) {
      Stream.of(PlantedBug.values())
          .flatMap(bug -> bug.deed().stream())
          .forEach(deed -> SwarmRun.runWithDeed(seed, deed));
    }
  }

  private String findWithout(PlantedBug bug, Omission omission)
      throws IOException, InterruptedException {
    Path classes = directory.resolve(bug.name());
    omission.write(classes);
    List<String> arguments = List.of(Integer.toString(SEEDS), bug.name());
    List<String> lines =
        new SimulatedJvm(SimulatedJvm.SHORT_LIVED, classes, PlantedBugsRun.class, arguments).call();
    return String.join("\n", lines);
  }
}
