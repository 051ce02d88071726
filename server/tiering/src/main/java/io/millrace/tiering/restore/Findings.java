package io.millrace.tiering.restore;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What a restore has to tell the operator.
public final class Findings {
  private static final int MAX_LOSSES = 100;

  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> losses = new LinkedHashSet<>();
  private boolean isPartial;

  /// Adds a difference that costs no record.
  void note(String line) {
    notes.add(line);
  }

  /// Adds records or offsets that the backup never had.
  void gap(String line) {
    notes.add(line);
    isPartial = true;
  }

  /// Adds records or offsets that the store has lost.
  void loss(String line) {
    losses.add(line);
    isPartial = true;
  }

  /// Whether something from before the restored time is missing.
  public boolean isPartial() {
    return isPartial;
  }

  public boolean hasLosses() {
    return !losses.isEmpty();
  }

  /// The notes, and then the first losses.
  public List<String> lines() {
    List<String> lines = new ArrayList<>(notes);
    losses.stream().limit(MAX_LOSSES).forEach(each -> lines.add("PROBLEM: " + each));
    if (losses.size() > MAX_LOSSES) {
      lines.add(
          "PROBLEM: %d more ranges are lost. 'millrace backup verify --topic' names those of a topic"
              .formatted(losses.size() - MAX_LOSSES));
    }
    return lines;
  }
}
