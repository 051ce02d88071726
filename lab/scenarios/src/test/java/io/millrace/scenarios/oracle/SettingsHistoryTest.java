package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SettingsHistoryTest {
  private static boolean wasDefault(String name, String value) {
    return name.equals("default") && value.equals("1");
  }

  @Test
  void theTrashChangesNoSetting() {
    SettingsHistory history = new SettingsHistory();
    history.noteAsked("a", "2");
    Map<String, String> before = Map.of("a", "1");

    history.checkKept("t", before, before);
    history.checkKept("t", before, Map.of("a", "2"));
    for (Map<String, String> after :
        List.<Map<String, String>>of(Map.of(), Map.of("a", "3"), Map.of("a", "1", "b", "2"))) {
      assertThatThrownBy(() -> history.checkKept("t", before, after))
          .hasMessageContaining("but had {a=1}");
    }
  }

  @Test
  void aValueThatWasReplacedDoesNotReturn() {
    SettingsHistory history = new SettingsHistory();
    for (String value : List.of("1", "2")) {
      history.noteAsked("a", value);
      history.note(Map.of("a", value), 0);
    }

    assertThatThrownBy(() -> history.checkKept("t", Map.of("a", "2"), Map.of("a", "1")))
        .hasMessageContaining("but had {a=2}");
  }

  @Test
  void aRestoreHasAllSettingsOfAStateThatIsNewEnough() {
    SettingsHistory history = new SettingsHistory();
    history.note(Map.of("a", "1", "b", "1"), 10);
    history.note(Map.of("a", "2", "b", "1"), 20);

    history.checkRestored("t", Map.of("a", "1", "b", "1"), 15, SettingsHistoryTest::wasDefault);
    history.checkRestored(
        "t", Map.of("a", "2", "b", "1", "default", "1"), 15, SettingsHistoryTest::wasDefault);
    assertThatThrownBy(
            () -> history.checkRestored("t", Map.of("a", "2"), 15, SettingsHistoryTest::wasDefault))
        .hasMessageContaining("is restored with the settings {a=2}");
    assertThatThrownBy(
            () ->
                history.checkRestored(
                    "t", Map.of("a", "1", "b", "1"), 25, SettingsHistoryTest::wasDefault))
        .hasMessageContaining("is restored with the settings");
    assertThatThrownBy(
            () ->
                history.checkRestored(
                    "t",
                    Map.of("a", "2", "b", "1", "default", "2"),
                    15,
                    SettingsHistoryTest::wasDefault))
        .hasMessageContaining("default=2");
  }
}
