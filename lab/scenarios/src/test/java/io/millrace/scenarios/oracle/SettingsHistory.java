package io.millrace.scenarios.oracle;

import java.util.LinkedHashMap;
import java.util.Map;

/// The settings that one topic has had of its own.
public final class SettingsHistory {
  /// When each state was last replaced.
  private final Map<Map<String, String>, Long> untilNanos = new LinkedHashMap<>();

  private Map<String, String> current = Map.of();

  void note(Map<String, String> settings, long nanos) {
    untilNanos.replace(current, nanos);
    untilNanos.put(settings, Entry.NEVER);
    current = settings;
  }

  /// Checks that a restore has brought a state from the restored time or later. It may add the old
  /// cluster's defaults.
  public void checkRestored(String topic, Map<String, String> restored, long horizonNanos) {
    Checks.require(
        untilNanos.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue() >= horizonNanos
                        && restored.entrySet().containsAll(each.getKey().entrySet())),
        () ->
            "topic %s is restored with the settings %s, but had %s"
                .formatted(topic, restored, untilNanos.keySet()));
  }
}
