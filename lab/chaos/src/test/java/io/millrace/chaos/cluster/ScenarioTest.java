package io.millrace.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ScenarioTest {
  @Test
  void namesAreAsOnTheCommandLine() {
    assertThat(Scenario.parse("kill-leader, power-loss"))
        .containsExactly(Scenario.KILL_LEADER, Scenario.POWER_LOSS);
    assertThat(Scenario.parse("all")).containsExactly(Scenario.values());
    assertThat(Scenario.parse("none")).isEmpty();
  }

  @Test
  void anUnknownNameIsAnsweredWithThoseThereAre() {
    assertThatThrownBy(() -> Scenario.parse("kill-leeder"))
        .hasMessageContaining("'kill-leeder'")
        .hasMessageContaining("kill-leader, kill-controller");
  }
}
