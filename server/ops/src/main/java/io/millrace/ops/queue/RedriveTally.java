package io.millrace.ops.queue;

import io.millrace.client.record.StoredRecord;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What has become of the letters that a redrive has read.
public final class RedriveTally {
  /// The result for one letter.
  public enum Result {
    REDRIVEN("redriven", "delivered to the group again", false),
    COPIED("copied", "no longer in their topic, so their copies are produced to it", false),
    UNFINISHED("unfinished", "in the queue already", false),
    DUPLICATE("duplicate", "repeats of an earlier letter", false),
    FILTERED("filtered", "left out by the filters", false),
    FOREIGN("foreign", "not dead letters of this group", false),
    GONE("gone", "NOT redriven: no longer in their topic, but their letters are copies", true),
    COMPACTED(
        "compacted",
        "NOT redriven: no longer in their compacted topic, where a copy would replace newer values",
        true),
    LOST(
        "lost",
        "NOT redriven: their topic is deleted, or they are gone and their letters are no copies",
        true),
    INVALID(
        "invalid", "NOT redriven: their letters name no record that the group has consumed", true),
    EXPIRED(
        "expired", "NOT redriven: deleted from the dead-letter topic since the last redrive", true);

    private final String label;
    private final String meaning;
    private final boolean isFailure;

    Result(String label, String meaning, boolean isFailure) {
      this.label = label;
      this.meaning = meaning;
      this.isFailure = isFailure;
    }

    /// The name in JSON and in tables.
    public String label() {
      return label;
    }

    public String meaning(boolean isDryRun) {
      return isDryRun
          ? meaning
              .replace("delivered", "would be delivered")
              .replace("are produced", "would be produced")
              .replace("NOT redriven", "would NOT be redriven")
          : meaning;
    }

    /// Whether a record that the user asked for does not reach the group.
    public boolean isFailure() {
      return isFailure;
    }
  }

  private final Map<Result, Long> counts = new EnumMap<>(Result.class);

  /// The location of the first letter of each result, as `topic-partition@offset`.
  private final Map<Result, String> examples = new EnumMap<>(Result.class);

  private long firstGoneMs = Long.MAX_VALUE;

  void add(Result result, StoredRecord<?, ?> letter) {
    add(result, 1, letter.place());
    if (result == Result.GONE) {
      firstGoneMs = Math.min(firstGoneMs, letter.timeMs());
    }
  }

  void add(Result result, long count, String place) {
    counts.merge(result, count, Long::sum);
    examples.putIfAbsent(result, place);
  }

  public long count(Result result) {
    return counts.getOrDefault(result, 0L);
  }

  /// The results that have occurred.
  public List<Result> results() {
    return List.copyOf(counts.keySet());
  }

  /// The location of the first letter with a result; empty if there is none.
  public String example(Result result) {
    return examples.getOrDefault(result, "");
  }

  public boolean hasFailures() {
    return counts.keySet().stream().anyMatch(Result::isFailure);
  }

  /// The time of the oldest letter with the result `GONE`.
  public Optional<Instant> firstGone() {
    return firstGoneMs == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(firstGoneMs));
  }
}
