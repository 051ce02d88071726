package io.millrace.observe.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.protocol.message.DescribeHistoryResponse;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// The series of a broker, within a limit. A series begins with its first value other than zero, so
/// idle topics cost nothing. Safe for use by several tasks.
public final class History {
  /// A response lists the series with the largest values, up to this many.
  private static final int MAX_LISTED = 100;

  /// What a series is about.
  enum Kind {
    NODE,
    TOPIC,
    GROUP,
    PARTITION
  }

  /// @param subject the topic or the group; empty for the node
  /// @param partition -1 unless the series is about one
  record Key(Kind kind, String subject, int partition, String metric) {}

  private final int maxSeries;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Key, Series> series = new LinkedHashMap<>();

  /// How many series of each kind are kept, and how many values found no room in the last step.
  @GuardedBy("lock")
  private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);

  @GuardedBy("lock")
  private final Map<Kind, Integer> leftOut = new EnumMap<>(Kind.class);

  @GuardedBy("lock")
  private long lastSlot;

  public History(int maxSeries) {
    this.maxSeries = maxSeries;
  }

  /// Adds the values of one step.
  void add(long slot, Map<Key, Double> values) {
    lock.lock();
    try {
      Set<Kind> crowded = Set.copyOf(leftOut.keySet());
      // A series that was idle for an hour gives way if others of its kind wait for room.
      series
          .entrySet()
          .removeIf(
              each ->
                  slot - each.getValue().activeSlot()
                      > (crowded.contains(each.getKey().kind)
                          ? Series.FINE_SLOTS
                          : Series.COARSE_SLOTS * Series.COARSE_STEPS));
      counts.clear();
      leftOut.clear();
      series.keySet().forEach(key -> counts.merge(key.kind, 1, Integer::sum));
      values.forEach((key, value) -> add(slot, key, value));
      lastSlot = slot;
    } finally {
      lock.unlock();
    }
  }

  /// Topics, groups and partitions have a third of the limit each.
  @GuardedBy("lock")
  private void add(long slot, Key key, double value) {
    if (!series.containsKey(key) && value != 0) {
      if (key.kind != Kind.NODE && counts.getOrDefault(key.kind, 0) >= maxSeries / 3) {
        leftOut.merge(key.kind, 1, Integer::sum);
      } else {
        counts.merge(key.kind, 1, Integer::sum);
        series.put(key, new Series());
      }
    }
    Series known = series.get(key);
    if (known != null) {
      known.add(slot, value);
    }
  }

  /// Returns the series of a kind whose subjects pass a test.
  DescribeHistoryResponse describe(Kind kind, Predicate<String> subjects, int seconds) {
    boolean isCoarse = seconds > Series.FINE_SLOTS * Series.STEP_MS / 1000;
    int stepMs = Series.STEP_MS * (isCoarse ? Series.COARSE_STEPS : 1);
    int length =
        Math.clamp(seconds * 1000L / stepMs, 1, isCoarse ? Series.COARSE_SLOTS : Series.FINE_SLOTS);
    lock.lock();
    try {
      long end = isCoarse ? lastSlot / Series.COARSE_STEPS : lastSlot;
      List<Map.Entry<Key, Double>> ranked = new ArrayList<>();
      series.forEach(
          (key, values) -> {
            if (key.kind == kind && subjects.test(key.subject)) {
              ranked.add(
                  Map.entry(
                      key,
                      values.values(isCoarse, end, length).stream()
                          .filter(each -> !each.isNaN())
                          .mapToDouble(each -> each)
                          .sum()));
            }
          });
      ranked.sort(Map.Entry.<Key, Double>comparingByValue().reversed());
      List<DescribeHistoryResponse.HistorySeries> listed = new ArrayList<>();
      for (Map.Entry<Key, Double> each : ranked.subList(0, Math.min(ranked.size(), MAX_LISTED))) {
        Key key = each.getKey();
        listed.add(
            new DescribeHistoryResponse.HistorySeries(
                key.metric,
                key.subject,
                key.partition,
                Objects.requireNonNull(series.get(key)).values(isCoarse, end, length).stream()
                    .map(value -> Float.floatToIntBits(value.floatValue()))
                    .toList(),
                List.of()));
      }
      return DescribeHistoryResponse.builder()
          .endMs(end * stepMs)
          .stepMs(stepMs)
          .leftOut(leftOut.getOrDefault(kind, 0) + ranked.size() - listed.size())
          .series(listed)
          .build();
    } finally {
      lock.unlock();
    }
  }
}
