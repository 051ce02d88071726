package io.millrace.observe.history;

import io.millrace.broker.metrics.Backlog;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.Observer;
import io.millrace.replication.LedPartition;
import io.millrace.replication.Partitions;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the current values to the [History] and the [Activity], once a step.
public final class Sampler {
  private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);

  /// Limits the work for the lag of groups, which takes a read for each lagging partition.
  private static final int MAX_GROUP_SERIES = 30_000;

  private final History history;
  private final Clock clock;
  private final Observer observer;
  private final Partitions partitions;
  private final List<DetailedSource> groups;

  /// The counters of the last step.
  private Map<History.Key, Long> before = Map.of();

  private long beforeNanos;
  private volatile Activity activity = Activity.NONE;

  /// @param groups the metrics of consumer groups and of share groups
  public Sampler(
      History history, Observer observer, Partitions partitions, List<DetailedSource> groups) {
    this.history = history;
    this.clock = observer.clock();
    this.observer = observer;
    this.partitions = partitions;
    this.groups = groups;
    this.beforeNanos = clock.nanos();
  }

  /// Runs as a task.
  public void run() throws InterruptedException {
    while (true) {
      // The middle of a step leaves room for a timer that is early or late.
      clock.sleep(
          Duration.ofMillis(
              Series.STEP_MS - Math.floorMod(clock.wallMs() - Series.STEP_MS / 2, Series.STEP_MS)));
      long slot = clock.wallMs() / Series.STEP_MS;
      Map<History.Key, Double> values = new LinkedHashMap<>();
      try {
        double seconds = rates(values);
        latencies(values);
        GroupSamples samples = new GroupSamples();
        long leftOut = 0;
        for (DetailedSource source : groups) {
          leftOut += source.writeTo(samples, MAX_GROUP_SERIES);
        }
        samples.all().forEach((id, sample) -> addLag(values, id, sample));
        activity = activity.plus(values, samples.all(), seconds, openTransactions(), leftOut > 0);
      } catch (IOException | RuntimeException e) {
        LOG.warn("The charts lack some values of this step", e);
      }
      history.add(slot, values);
    }
  }

  Activity activity() {
    return activity;
  }

  private static void addLag(
      Map<History.Key, Double> values, String group, GroupSamples.Sample sample) {
    values.put(new History.Key(History.Kind.GROUP, group, -1, "lag-records"), (double) sample.lag);
    if (sample.seconds >= 0) {
      values.put(new History.Key(History.Kind.GROUP, group, -1, "lag-seconds"), sample.seconds);
    }
  }

  private Map<String, Long> openTransactions() {
    Map<String, Long> agesMs = new TreeMap<>();
    for (LedPartition partition : partitions.led()) {
      long first = partition.log().firstUnstableOffset();
      long timeMs = first == Long.MAX_VALUE ? -1 : Backlog.of(partition, first).timeMs();
      if (timeMs >= 0) {
        agesMs.merge(partition.name().topic(), clock.wallMs() - timeMs, Math::max);
      }
    }
    return agesMs;
  }

  /// Returns the seconds since the last step.
  private double rates(Map<History.Key, Double> values) {
    long nanos = clock.nanos();
    double seconds = Math.max(1, nanos - beforeNanos) / 1e9;
    Map<History.Key, Long> now = new LinkedHashMap<>();
    Map<String, long[]> stored = new TreeMap<>();
    observer
        .traffic()
        .forEachTopic(
            (topic, counts) -> {
              now.put(topic(topic, "bytes-in"), counts.bytesIn());
              now.put(topic(topic, "records-in"), counts.messagesIn());
              now.put(topic(topic, "bytes-out"), counts.bytesOut());
            });
    for (LedPartition partition : partitions.led()) {
      String topic = partition.name().topic();
      PartitionLog log = partition.log();
      if (now.containsKey(topic(topic, "bytes-in")) && log.logEndOffset() > 0) {
        now.put(
            new History.Key(
                History.Kind.PARTITION, topic, partition.name().partition(), "records-in"),
            log.logEndOffset());
        long[] sums = stored.computeIfAbsent(topic, _ -> new long[2]);
        sums[0] += log.logEndOffset() - log.firstOffset();
        sums[1] += log.sizeInBytes();
      }
    }
    now.forEach(
        (key, count) -> {
          // A partition that is new here may have got its records from another leader.
          long earlier = before.getOrDefault(key, key.kind() == History.Kind.TOPIC ? 0 : count);
          addRate(values, key, Math.max(0, count - earlier) / seconds);
        });
    // Batches are sent without being read, so their records are estimated from the size of the
    // logs.
    stored.forEach(
        (topic, sums) ->
            addRate(
                values,
                topic(topic, "records-out"),
                values.getOrDefault(topic(topic, "bytes-out"), 0.0)
                    * sums[0]
                    / Math.max(1, sums[1])));
    before = now;
    beforeNanos = nanos;
    return seconds;
  }

  private static void addRate(Map<History.Key, Double> values, History.Key key, double rate) {
    values.put(key, rate);
    if (key.kind() == History.Kind.TOPIC) {
      values.merge(node(key.metric()), rate, Double::sum);
    }
  }

  private void latencies(Map<History.Key, Double> values) {
    double[] quantiles = observer.times().recentTotals("Produce", 0.5, 0.99);
    if (!Double.isNaN(quantiles[0])) {
      values.put(node("produce-p50-ms"), quantiles[0]);
      values.put(node("produce-p99-ms"), quantiles[1]);
    }
  }

  private static History.Key node(String metric) {
    return new History.Key(History.Kind.NODE, "", -1, metric);
  }

  private static History.Key topic(String topic, String metric) {
    return new History.Key(History.Kind.TOPIC, topic, -1, metric);
  }
}
