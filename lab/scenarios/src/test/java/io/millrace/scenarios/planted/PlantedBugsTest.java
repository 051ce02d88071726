package io.millrace.scenarios.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedJvm;
import io.millrace.scenarios.cluster.SimulatedClusterRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the checks themselves: the simulated cluster finds every [PlantedBug].
@Tag("slow")
class PlantedBugsTest {
  private static final int SEEDS = 1_000;

  /// Catching these takes several or many seeds, and which seeds do changes with the code.
  private static final Set<PlantedBug> RARE =
      Set.of(
          PlantedBug.HIGH_WATERMARK_TOO_HIGH,
          PlantedBug.UNCLEAN_ELECTION,
          PlantedBug.IGNORES_FSYNC_ERRORS,
          PlantedBug.LOSES_WRITES,
          PlantedBug.FORGETS_PRODUCERS_WHEN_IT_STARTS,
          PlantedBug.ISR_GROWS_EARLY,
          PlantedBug.ISR_SHRINKS_UNTOLD,
          PlantedBug.FORGETS_COMMITS,
          PlantedBug.COMMITS_INSTEAD_OF_ABORTING,
          PlantedBug.IGNORES_FULL_DISKS,
          PlantedBug.REPAIRS_WITHOUT_OTHERS,
          PlantedBug.REPLAYS_WHAT_WAS_CUT);

  /// Each of these resembles another one, which is found by the same checks.
  private static final Set<PlantedBug> SIMILAR =
      Set.of(
          PlantedBug.NO_DIRECTORY_FSYNC,
          PlantedBug.SHOWS_UNDECIDED,
          PlantedBug.MARKER_OF_THE_OTHER_KIND,
          PlantedBug.KEEPS_THE_FENCED_IN_SYNC,
          PlantedBug.EVERYBODY_IS_ELIGIBLE,
          PlantedBug.END_TOO_LOW,
          PlantedBug.STALE_COMMITS,
          PlantedBug.READS_WRONG_BITS,
          PlantedBug.CHANGES_SENT_OFFSETS,
          PlantedBug.ACKNOWLEDGES_UNWRITTEN_METADATA);

  /// For a JVM that lives for seconds, the optimizing compiler and a concurrent collector cost more
  /// than they save.
  private static final List<String> SHORT_LIVED =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  @TempDir private Path directory;

  @Test
  @Timeout(3600)
  void bugsAreFound() throws Exception {
    find(bug -> !RARE.contains(bug) && !SIMILAR.contains(bug) && !bug.needsStore());
  }

  @Test
  @Tag("long")
  @Timeout(3600)
  void allOthersAreFound() throws Exception {
    find(bug -> RARE.contains(bug) || SIMILAR.contains(bug));
  }

  @Test
  @Tag("long")
  @Timeout(3600)
  void bugsOfTheStoreAreFound() throws Exception {
    find(PlantedBug::needsStore);
  }

  /// The planting mechanism changes nothing by itself. The code that this bug omits is present in
  /// this JVM.
  @Test
  void seedsPassWithoutTheBug() {
    PlantedBug absent = PlantedBug.ACKNOWLEDGES_BEFORE_COMMIT;
    for (long seed = 0; seed < 2; seed++) {
      assertThat(SimulatedClusterRun.run(seed, new PlantedBugs(absent, seed)))
          .isEqualTo(SimulatedClusterRun.run(seed));
    }
  }

  private void find(Predicate<PlantedBug> wanted) throws Exception {
    for (PlantedBug bug : Arrays.stream(PlantedBug.values()).filter(wanted).toList()) {
      String line =
          bug.omission().isPresent()
              ? findWithout(bug, bug.omission().get())
              : PlantedBugsRun.search(bug, SEEDS);
      System.out.println(line);
      assertThat(PlantedBugsRun.isFound(line)).as(line).isTrue();
    }
  }

  private String findWithout(PlantedBug bug, Omission omission)
      throws IOException, InterruptedException {
    Path classes = directory.resolve(bug.name());
    omission.write(classes);
    List<String> arguments = List.of(Integer.toString(SEEDS), bug.name());
    List<String> lines =
        new SimulatedJvm(SHORT_LIVED, classes, PlantedBugsRun.class, arguments).call();
    return String.join("\n", lines);
  }
}
