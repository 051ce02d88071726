package io.millrace.ops.check;

import io.millrace.ops.cluster.Seen;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Collects what speaks against one check, and what could not be seen. A fault fails the check even
/// if there are gaps, and a gap keeps it from passing.
final class Evidence {
  /// Subjects are named up to this many, and counted beyond.
  private static final int MAX_NAMED = 5;

  private final Check check;
  private final Map<String, Set<String>> faults = new LinkedHashMap<>();
  private final Map<String, Set<String>> gaps = new LinkedHashMap<>();

  Evidence(Check check) {
    this.check = check;
  }

  /// Notes a fault of the whole cluster.
  void fault(String what) {
    fault(what, "");
  }

  /// Notes a fault of a topic or broker. Subjects with the same fault are listed together.
  void fault(String what, String subject) {
    faults.computeIfAbsent(what, _ -> new LinkedHashSet<>()).add(subject);
  }

  void gap(String why, String subject) {
    gaps.computeIfAbsent(why, _ -> new LinkedHashSet<>()).add(subject);
  }

  /// Returns the value if it is known, and notes a gap otherwise.
  <T> Optional<T> read(Seen<T> seen, String subject) {
    return switch (seen) {
      case Seen.Known<T>(T value) -> Optional.of(value);
      case Seen.Unknown<T>(String reason) -> {
        gap(reason, subject);
        yield Optional.empty();
      }
    };
  }

  /// @param passed what was found if there is neither a fault nor a gap
  Finding conclude(String passed) {
    if (!faults.isEmpty()) {
      String rest = gaps.isEmpty() ? "" : ". Not checked: " + text(gaps);
      return new Finding(check, Finding.Status.FAILED, text(faults) + rest);
    }
    return gaps.isEmpty()
        ? new Finding(check, Finding.Status.PASSED, passed)
        : new Finding(check, Finding.Status.NOT_CHECKED, text(gaps));
  }

  private static String text(Map<String, Set<String>> notes) {
    return some(
        notes.entrySet().stream()
            .map(
                note ->
                    note.getValue().equals(Set.of(""))
                        ? note.getKey()
                        : note.getKey() + ": " + some(note.getValue(), ", "))
            .toList(),
        "; ");
  }

  private static String some(Collection<String> all, String separator) {
    String named = all.stream().limit(MAX_NAMED).collect(Collectors.joining(separator));
    return all.size() > MAX_NAMED ? named + " and " + (all.size() - MAX_NAMED) + " more" : named;
  }
}
