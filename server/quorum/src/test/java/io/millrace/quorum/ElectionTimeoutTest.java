package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElectionTimeoutTest {
  private final List<Long> changesMs = new ArrayList<>();
  private final ElectionTimeout timeout =
      new ElectionTimeout(Duration.ofMillis(600), each -> changesMs.add(each.toMillis()));

  private void request(int atSeconds, int tookMs, long leaderTerm) {
    long began = Duration.ofSeconds(atSeconds).toNanos();
    timeout.noteRequest(began, began + Duration.ofMillis(tookMs).toNanos(), leaderTerm);
  }

  @Test
  void electionsThatSucceedChangeNothing() {
    for (int term = 1; term < 4; term++) {
      timeout.noteElection(term);
      timeout.noteElection(term);
      request(term, 5_000, term);
    }
    assertThat(changesMs).isEmpty();
  }

  @Test
  void failedElectionsDoubleItUpToABound() {
    for (int term = 1; term < 10; term++) {
      timeout.noteElection(term);
      request(term, 1, 0); // from a deposed leader
    }
    assertThat(changesMs).containsExactly(1_200L, 2_400L, 4_800L, 9_600L, 19_200L);
  }

  @Test
  void underALeaderItFallsAsFarAsRecentDelaysAllow() {
    for (int term = 1; term <= 4; term++) {
      timeout.noteElection(term);
    }
    request(1, 800, -1);
    request(2, 1, 4);
    request(301, 1, 4);
    assertThat(timeout.current()).isEqualTo(Duration.ofMillis(3_200));

    request(601, 1, 4);
    assertThat(timeout.current()).isEqualTo(Duration.ofMillis(600));
  }
}
