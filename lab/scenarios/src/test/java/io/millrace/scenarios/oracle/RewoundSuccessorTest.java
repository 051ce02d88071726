package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A record that a rewind has taken back is no excuse for the loss of its key's earlier value.
final class RewoundSuccessorTest {
  private final SmallHistory history = new SmallHistory();

  @BeforeEach
  void writeKeys() {
    history.write("b", "a", "c");
    history.set("cleanup.policy", "compact");
  }

  @Test
  void aRestoreWithoutAWarningMustHaveTheEarlierValue() {
    history.write("a");
    history.without().settle();
    history.ledger.release(history.restoreBefore(3, 3));

    assertEarlierValueIsMissed();
  }

  @Test
  void theEarlierValueMustStayAfterDisksWerePutBack() {
    history.write("a");
    history.without().settle();
    putBackDisks();

    assertEarlierValueIsMissed();
  }

  @Test
  void aTombstoneThatTheDisksNeverHadRemovesNothing() {
    history.set("delete.retention.ms", "500");
    history.write("-a");
    putBackDisks();

    assertEarlierValueIsMissed();
  }

  @Test
  void aReplacedValueThatHasExpiredSinceMayStayGone() {
    expireAndRestore("3500");

    assertThatCode(history.without(0, 1, 3)::settle).doesNotThrowAnyException();
  }

  @Test
  void aReplacedValueThatHasNotExpiredMustReturn() {
    expireAndRestore("4500");

    assertThatThrownBy(history.without(0, 1, 3)::settle)
        .hasMessageStartingWith("record 1 (")
        .hasMessageContaining("is lost, and nothing has reported that");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplacedValueThatRetentionCannotReachMustReturn(boolean isCompactedAway) {
    history.pass(100_000);
    history.write("d");
    history.writeBackdated("e");
    history.write("f", "e");
    history.without().settle();
    history.set("retention.ms", "50000");
    (isCompactedAway ? history.without(4) : history.without()).settle();
    history.topic.forgetSettings();
    history.ledger.release(history.restoreBefore(6, 6));

    assertThatThrownBy(history.without(4, 6)::settle).hasMessageStartingWith("record 4 (");
  }

  /// Audits the topic with a retention that is lifted again, when the earlier value is 4 s old.
  private void expireAndRestore(String retentionMs) {
    history.write("a");
    history.without().settle();
    history.pass(1_000);
    history.set("retention.ms", retentionMs);
    history.without(0, 1).settle();
    history.topic.forgetSettings();
    history.set("cleanup.policy", "compact");
    history.ledger.release(history.restoreBefore(3, 3));
  }

  private void putBackDisks() {
    long nanos = history.at(3).sentNanos;
    history.ledger.release(new Rewind(nanos, nanos, false, RestoreNotes.NONE));
    history.without(3).settle();
  }

  private void assertEarlierValueIsMissed() {
    assertThatThrownBy(() -> history.without(1, 3).settle())
        .hasMessageContaining("is lost, and nothing has reported that");
  }
}
