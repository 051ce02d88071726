package io.millrace.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.checker.Anomaly.Kind;
import io.millrace.checker.ModelRun.Bug;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Histories of a correct log are never flagged, and those of a buggy log are.
@Tag("slow")
class RandomHistoryTest {
  private static final int STEPS = 300;

  @Test
  void noFalseAlarms() {
    for (long seed = 0; seed < 400 * Integer.getInteger("millrace.rounds", 1); seed++) {
      Report report = Checker.checkWithFinalReads(new ModelRun(seed, Bug.NONE).run(STEPS));
      assertThat(report.anomalies()).as("seed %d: %s", seed, report).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void everyBugIsFound(Bug bug) {
    int caught = 0;
    EnumSet<Kind> kinds = EnumSet.noneOf(Kind.class);
    for (long seed = 0; seed < 50; seed++) {
      Report report = Checker.checkWithFinalReads(new ModelRun(seed, bug).run(STEPS));
      caught += report.isClean() ? 0 : 1;
      report.anomalies().forEach(anomaly -> kinds.add(anomaly.kind()));
    }
    assertThat(caught).as("%s is found in so many of 50 runs, as %s", bug, kinds).isGreaterThan(4);
    assertThat(kinds).as("%s", bug).containsAnyElementsOf(expected(bug));
  }

  private static Set<Kind> expected(Bug bug) {
    return switch (bug) {
      case NONE -> Set.of();
      case LOSES_ACKNOWLEDGED, COMMITS_HALF_OF_A_TRANSACTION -> Set.of(Kind.LOST_WRITE);
      case APPENDS_TWICE -> Set.of(Kind.DUPLICATE);
      case SHOWS_ABORTED, COMMITS_FAILED -> Set.of(Kind.ABORTED_READ);
      case POLLS_OUT_OF_ORDER -> Set.of(Kind.INT_NONMONOTONIC_POLL);
      case POLLS_WITH_GAPS -> Set.of(Kind.INT_POLL_SKIP);
      case CONSUMER_LOSES_ITS_PLACE -> Set.of(Kind.NONMONOTONIC_POLL);
      case FORGETS_COMMITTED_OFFSETS -> Set.of(Kind.STALE_COMMIT);
      case END_GOES_BACK -> Set.of(Kind.END_WENT_BACK);
      case CHANGES_VALUES -> Set.of(Kind.INCONSISTENT_OFFSETS);
      case ANSWERS_WRONG_OFFSETS -> Set.of(Kind.REAL_TIME_APPEND);
      case REORDERS_SEQUENCES -> Set.of(Kind.SEQUENCE_ORDER);
      case SKIPS_SEQUENCES -> Set.of(Kind.SEQUENCE_GAP);
    };
  }
}
