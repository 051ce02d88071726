package io.millrace.registry.node;

import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.EnumCounts;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the validation of produced batches, altogether and for each topic that has had one
/// validated here. The totals have names of their own, so that no sum counts a batch twice.
final class ValidationMetrics implements DetailedSource {
  private static final int SERIES_PER_TOPIC = 3 + Rejection.values().length;

  private final CommittedMetadata metadata;
  private final Counts all = new Counts(Labels.NONE);

  /// By id, so that a new topic does not inherit the counts of a deleted one with its name.
  private final Map<Uuid, Counts> byTopic = new ConcurrentHashMap<>();

  private static final class Counts {
    final Labels labels;
    final LongAdder batches = new LongAdder();
    final LongAdder records = new LongAdder();
    final LongAdder nanos = new LongAdder();
    final EnumCounts<Rejection> rejected = new EnumCounts<>("reason", Rejection.values());

    Counts(Labels labels) {
      this.labels = labels;
    }

    void add(int recordCount, long duration, @Nullable Rejection rejection) {
      batches.increment();
      records.add(recordCount);
      nanos.add(duration);
      if (rejection != null) {
        rejected.increment(rejection);
      }
    }
  }

  ValidationMetrics(CommittedMetadata metadata) {
    this.metadata = metadata;
  }

  /// Records the validation of a batch.
  ///
  /// @param rejection null if it has passed
  void note(String topic, int records, long nanos, @Nullable Rejection rejection) {
    all.add(records, nanos, rejection);
    metadata.committed().topic(topic).ifPresent(each -> of(each).add(records, nanos, rejection));
  }

  private Counts of(Topic topic) {
    Counts known = byTopic.get(topic.id());
    if (known != null) {
      return known;
    }
    // Topics are created and deleted even if the metrics are never scraped.
    ClusterImage image = metadata.committed();
    if (byTopic.size() > 2 * image.topics().names().size()) {
      forgetDeleted(image);
    }
    return byTopic.computeIfAbsent(topic.id(), _ -> new Counts(Labels.of("topic", topic.name())));
  }

  private void forgetDeleted(ClusterImage image) {
    byTopic.keySet().removeIf(id -> image.topic(id).isEmpty());
  }

  @Override
  public long countSeries(Exposition page) {
    return (long) SERIES_PER_TOPIC * topicsByName().size();
  }

  private List<Counts> topicsByName() {
    ClusterImage image = metadata.committed();
    forgetDeleted(image);
    Map<String, Counts> sorted = new TreeMap<>();
    byTopic.forEach((id, counts) -> image.topic(id).ifPresent(t -> sorted.put(t.name(), counts)));
    return new ArrayList<>(sorted.values());
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException {
    List<Counts> topics = topicsByName();
    int shown = (int) Math.min(topics.size(), maxSeries / SERIES_PER_TOPIC);
    write(page, "millrace_validation_", List.of(all));
    write(page, "millrace_topic_validation_", topics.subList(0, shown));
    return (long) SERIES_PER_TOPIC * (topics.size() - shown);
  }

  private static void write(Exposition page, String prefix, List<Counts> rows) throws IOException {
    page.counter(prefix + "batches_total", "Produced batches that were validated.");
    for (Counts row : rows) {
      page.sample(row.labels, row.batches.sum());
    }
    page.counter(prefix + "records_total", "Produced records that were validated.");
    for (Counts row : rows) {
      page.sample(row.labels, row.records.sum());
    }
    page.counter(
        prefix + "seconds_total", "Time spent on validation, with waits for the registry.");
    for (Counts row : rows) {
      page.sample(row.labels, row.nanos.sum() / 1e9);
    }
    page.counter(prefix + "rejected_batches_total", "Batches that validation has refused.");
    for (Counts row : rows) {
      row.rejected.sample(page, row.labels);
    }
  }
}
