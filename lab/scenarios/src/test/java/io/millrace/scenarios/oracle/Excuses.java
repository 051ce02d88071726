package io.millrace.scenarios.oracle;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Counts the records that each [Excuse] has covered in each kind of audit.
public final class Excuses {
  private static final Pattern COUNT = Pattern.compile("([a-z]+)\\.([A-Z_]+)=(\\d+)");

  private final SortedMap<String, Set<Integer>> covered = new TreeMap<>();

  /// Counts a record under its excuse, once however many audits meet it. Fails if it has none.
  void require(String audit, int record, Optional<Excuse> excuse, Supplier<String> failure) {
    count(audit, record, excuse.orElseThrow(() -> new AssertionError(failure.get())));
  }

  void count(String audit, int record, Excuse excuse) {
    covered.computeIfAbsent(audit + "." + excuse, _ -> new HashSet<>()).add(record);
  }

  /// As in `excused {group.TRIM=2, topic.TRIM=31}`.
  @Override
  public String toString() {
    return covered.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue().size())
        .collect(Collectors.joining(", ", "excused {", "}"));
  }

  /// Adds up the counts in the summaries of runs, to a line for each excuse.
  public static String total(List<String> summaries) {
    Map<Excuse, Map<String, Long>> totals = new EnumMap<>(Excuse.class);
    Stream.of(Excuse.values()).forEach(excuse -> totals.put(excuse, new TreeMap<>()));
    COUNT
        .matcher(String.join("\n", summaries))
        .results()
        .forEach(
            count ->
                Objects.requireNonNull(totals.get(Excuse.valueOf(count.group(2))))
                    .merge(count.group(1), Long.valueOf(count.group(3)), Long::sum));
    return totals.entrySet().stream()
        .map(
            each ->
                "%n  %-25s%s"
                    .formatted(each.getKey(), each.getValue().isEmpty() ? "0" : each.getValue()))
        .collect(Collectors.joining());
  }
}
