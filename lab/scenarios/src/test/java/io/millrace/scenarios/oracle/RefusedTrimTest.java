package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A trim excuses the loss of records only if it may have had an effect.
final class RefusedTrimTest {
  private final SmallHistory history = new SmallHistory();

  @BeforeEach
  void beginTrim() {
    history.write("a", "b");
    history.set("cleanup.policy", "compact");
    history.topic.beginTrim(0, 1);
  }

  @Test
  void aForbiddenTrimExcusesNothing() {
    history.topic.endTrim(0, 1, true);

    assertThatThrownBy(() -> history.without(0).settle())
        .hasMessageContaining("is lost, and nothing has reported that");
  }

  @Test
  void aTrimInProgressMayHaveDeleted() {
    assertThat(history.without(0).removal(history.at(0))).contains(Excuse.TRIM);
  }

  @Test
  void anEarlierAttemptMayHaveMetAnotherPolicy() {
    history.set("cleanup.policy", "delete");
    history.topic.endTrim(0, 1, true);

    assertThat(history.without(0).removal(history.at(0))).contains(Excuse.TRIM);
  }
}
