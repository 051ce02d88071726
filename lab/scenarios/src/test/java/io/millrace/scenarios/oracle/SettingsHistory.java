package io.millrace.scenarios.oracle;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/// The settings that one topic has had of its own.
public final class SettingsHistory {
  /// When each state was last replaced.
  private final Map<Map<String, String>, Long> untilNanos = new LinkedHashMap<>();

  private final Set<Map.Entry<String, String>> asked = new HashSet<>();
  private Map<String, String> current = Map.of();

  /// Notes that an operator tries to set a value.
  public void noteAsked(String name, String value) {
    asked.add(Map.entry(name, value));
  }

  /// Checks the settings across a deletion or an undelete, which change none. The same step may
  /// have brought a change by an operator.
  void checkKept(String topic, Map<String, String> before, Map<String, String> after) {
    Checks.require(
        after.keySet().containsAll(before.keySet())
            && after.entrySet().stream()
                .allMatch(each -> before.entrySet().contains(each) || asked.contains(each)),
        () ->
            "topic %s has the settings %s after a deletion or an undelete, but had %s"
                .formatted(topic, after, before));
  }

  void note(Map<String, String> settings, long nanos) {
    untilNanos.replace(current, nanos);
    untilNanos.put(settings, Entry.NEVER);
    current = settings;
    // A value that has had its effect does not excuse its return after a later change.
    asked.removeAll(settings.entrySet());
  }

  /// Checks that a restore has brought a state from the restored time or later. It may add the old
  /// cluster's defaults, and nothing else: the audits would accept what an added rule deletes.
  ///
  /// @param wasDefault tests a setting's name and value
  void checkRestored(
      String topic,
      Map<String, String> restored,
      long horizonNanos,
      BiPredicate<String, String> wasDefault) {
    Checks.require(
        untilNanos.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue() >= horizonNanos
                        && addsOnlyDefaults(restored, each.getKey(), wasDefault)),
        () ->
            "topic %s is restored with the settings %s, but had %s"
                .formatted(topic, restored, untilNanos.keySet()));
  }

  private static boolean addsOnlyDefaults(
      Map<String, String> restored,
      Map<String, String> own,
      BiPredicate<String, String> wasDefault) {
    return restored.entrySet().containsAll(own.entrySet())
        && restored.entrySet().stream()
            .allMatch(
                each ->
                    own.containsKey(each.getKey())
                        || wasDefault.test(each.getKey(), each.getValue()));
  }
}
