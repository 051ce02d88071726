package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A halt needs a cause at the offsets that it names, and excuses nothing below them.
final class HaltedMirrorTest {
  private static final String DIVERGED =
      "the source no longer has offsets 1 to 2 of keyed0-0, or has other records";
  private static final String NO_CAUSE = "without a cause";
  private static final String LACKS = "the mirror lacks";

  private final SmallHistory history = new SmallHistory();

  @BeforeEach
  void write() {
    history.write("a", "b", "c");
  }

  private void check(String reason, long stableEnd, long... missing) {
    new MirrorAudit()
        .checkHalted(
            history.without(), reason, history.recordsWithout(missing), Map.of(0, stableEnd));
  }

  @Test
  void theSourceHasLostAllThatTheMirrorSetsAside() {
    for (long offset = 0; offset < 3; offset++) {
      assertThatThrownBy(() -> check(DIVERGED, 3)).hasMessageContaining(NO_CAUSE);
      history.reportLost("keyed0", offset);
    }
    check(DIVERGED, 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the source has deleted offsets 400 to 501 of keyed0-0, which may have ended a transaction",
        "the source has compacted or lost a transaction of keyed0-0 that is open here from offset 500"
      })
  void aLossElsewhereIsNoCauseForAHalt(String reason) {
    history.transact(500, false);
    history.reportLost("keyed0", 0);
    history.reportLost("keyed0", 502);

    assertThatThrownBy(() -> check(reason, 3)).hasMessageContaining(NO_CAUSE);
    history.reportLost("keyed0", 501);
    check(reason, 3);
  }

  @Test
  void aCopyIsCompleteBelowItsStableEnd() {
    history.topic.mayBeDeleted = true;

    check("the source has deleted it", 2, 2);
    assertThatThrownBy(() -> check("the source has deleted it", 2, 1, 2))
        .hasMessageContaining(LACKS);
  }

  @Test
  void aCopyIsCompleteBelowWhereItDiverges() {
    history.reportLost("keyed0", 2);

    check(DIVERGED, 3, 1);
    assertThatThrownBy(() -> check(DIVERGED, 3, 0, 1)).hasMessageContaining(LACKS);
  }
}
