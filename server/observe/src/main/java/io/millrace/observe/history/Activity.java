package io.millrace.observe.history;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// What all topics and groups have done at this broker in the last minute. Unlike the [History], it
/// has few values for each, and so has room for all. Immutable.
///
/// @param rates those of topics that are not all zero
/// @param openTransactionsMs the age of the oldest open transaction, by topic
/// @param steps how many were taken, up to those of a minute
/// @param isPartial whether series of groups were left out
record Activity(
    Map<History.Key, Minute> rates,
    Map<String, Group> groups,
    Map<String, Long> openTransactionsMs,
    int steps,
    boolean isPartial) {
  static final Activity NONE = new Activity(Map.of(), Map.of(), Map.of(), 0, false);

  /// A lag that is younger than this may have risen by chance.
  private static final double FRESH_SECONDS = 30;

  /// A group's newest sample, its lag in records, and the offsets per second that it has committed.
  record Group(GroupSamples.Sample now, Minute lag, Minute consumed) {
    /// Returns the group after a step.
    Group plus(GroupSamples.Sample next, double seconds) {
      long offsets = 0;
      for (Map.Entry<String, Long> topic : next.committed.entrySet()) {
        offsets +=
            Math.max(
                0, topic.getValue() - now.committed.getOrDefault(topic.getKey(), topic.getValue()));
      }
      return new Group(next, lag.plus((double) next.lag), consumed.plus(offsets / seconds));
    }

    boolean isGrowing() {
      return lag.hasRisen()
          && (now.seconds < 0 ? lag.hasNeverFallen() : now.seconds >= FRESH_SECONDS);
    }

    /// Clients that assign partitions to themselves are no members, but they commit.
    boolean isUnattended() {
      return !now.isQueue
          && now.lag > 0
          && now.members == 0
          && !consumed.values().isEmpty()
          && consumed.mean() == 0;
    }
  }

  /// Returns the activity after a step.
  ///
  /// @param values the step's values for the history
  /// @param seconds its length
  Activity plus(
      Map<History.Key, Double> values,
      Map<String, GroupSamples.Sample> samples,
      double seconds,
      Map<String, Long> transactionsMs,
      boolean isCut) {
    Minute idle = new Minute(Collections.nCopies(steps, 0.0));
    Map<History.Key, Minute> nextRates = new HashMap<>();
    values.forEach(
        (key, value) -> {
          if (key.kind() == History.Kind.TOPIC && (value != 0 || rates.containsKey(key))) {
            nextRates.put(key, rates.getOrDefault(key, idle).plus(value));
          }
        });
    nextRates.values().removeIf(minute -> minute.mean() == 0);
    Map<String, Group> nextGroups = new TreeMap<>();
    samples.forEach(
        (id, sample) -> {
          Group known = groups.get(id);
          nextGroups.put(
              id,
              known == null
                  ? new Group(sample, Minute.EMPTY.plus((double) sample.lag), Minute.EMPTY)
                  : known.plus(sample, seconds));
        });
    return new Activity(
        nextRates, nextGroups, transactionsMs, Math.min(steps + 1, Minute.STEPS), isCut);
  }

  /// Returns a topic's mean of the last minute.
  double rate(String topic, String metric) {
    return rates
        .getOrDefault(new History.Key(History.Kind.TOPIC, topic, -1, metric), Minute.EMPTY)
        .mean();
  }
}
