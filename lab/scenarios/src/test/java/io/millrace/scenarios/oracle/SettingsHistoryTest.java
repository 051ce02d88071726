package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class SettingsHistoryTest {
  @Test
  void aRestoreHasAllSettingsOfAStateThatIsNewEnough() {
    SettingsHistory history = new SettingsHistory();
    history.note(Map.of("a", "1", "b", "1"), 10);
    history.note(Map.of("a", "2", "b", "1"), 20);

    history.checkRestored("t", Map.of("a", "1", "b", "1"), 15);
    history.checkRestored("t", Map.of("a", "2", "b", "1", "default", "1"), 15);
    assertThatThrownBy(() -> history.checkRestored("t", Map.of("a", "2"), 15))
        .hasMessageContaining("is restored with the settings {a=2}");
    assertThatThrownBy(() -> history.checkRestored("t", Map.of("a", "1", "b", "1"), 25))
        .hasMessageContaining("is restored with the settings");
  }
}
