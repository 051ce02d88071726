package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.fetch.Reset;
import io.millrace.client.internal.fetch.LastRecords;
import io.millrace.protocol.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Reads a topic without a consumer group, so no offsets are committed. By default it reads all
/// partitions from the earliest offset.
public final class Reading<K, V> {
  private final Cluster cluster;
  private final FetchSettings settings;
  private final Codec<K, V> codec;
  private Start start = (partitions, ends) -> offsets().start(partitions);
  private List<Integer> only = List.of();

  private interface Start {
    /// @param ends the end offsets at this reader's isolation level
    Map<TopicPartition, Long> of(
        List<TopicPartition> partitions, Supplier<Map<TopicPartition, Long>> ends);
  }

  Reading(Cluster cluster, FetchSettings settings, Codec<K, V> codec) {
    this.cluster = cluster;
    this.settings = settings;
    this.codec = codec;
  }

  /// Starts at the first records whose timestamp is at or after `time`.
  public Reading<K, V> from(Instant time) {
    start = (partitions, ends) -> wholeLogs().since(partitions, time);
    return this;
  }

  /// Starts at this offset in each partition, or at the end of a partition that has not reached it.
  public Reading<K, V> from(long offset) {
    start =
        (partitions, ends) -> {
          Map<TopicPartition, Long> from = wholeLogs().end(partitions);
          from.replaceAll((partition, end) -> Math.min(end, offset));
          return from;
        };
    return this;
  }

  private Offsets offsets() {
    return new Offsets(cluster, settings.committedOnly());
  }

  /// Returns offsets that include open transactions. A start offset capped at the last stable
  /// offset would deliver earlier records once the transaction ends.
  private Offsets wholeLogs() {
    return new Offsets(cluster, false);
  }

  /// Starts at the last `records` records of each partition. Transaction markers, aborted records
  /// and gaps left by compaction do not count.
  public Reading<K, V> last(long records) {
    start = (partitions, ends) -> LastRecords.before(cluster, settings, ends.get(), records);
    return this;
  }

  /// Starts at the latest offset, so only new records are read.
  public Reading<K, V> fromEnd() {
    start = (partitions, ends) -> ends.get();
    return this;
  }

  /// Reads only these partitions.
  public Reading<K, V> partitions(List<Integer> indexes) {
    only = List.copyOf(indexes);
    return this;
  }

  /// Returns the records up to each partition's current end offset. Iteration stops there.
  public Records<K, V> untilEnd() {
    return open(true);
  }

  /// Returns the existing records and then waits for new ones, including those of partitions added
  /// later. Iteration continues until you leave the loop or close the result.
  public Records<K, V> follow() {
    return open(false);
  }

  private Records<K, V> open(boolean endsByItself) {
    TopicView view = cluster.metadata().await(codec.topic(), cluster.patience());
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < view.partitions().size() && only.isEmpty(); i++) {
      partitions.add(view.named(i));
    }
    only.forEach(index -> partitions.add(view.named(index)));
    Map<TopicPartition, Long> ends = endsByItself ? offsets().end(partitions) : Map.of();
    Map<TopicPartition, Long> positions =
        start.of(partitions, () -> endsByItself ? ends : offsets().end(partitions));
    Fetcher fetcher = new Fetcher(cluster, settings, Reset.START);
    RecordStream stream = new RecordStream(fetcher, cluster.host().clock(), positions, ends);
    if (!endsByItself && only.isEmpty()) {
      stream.followNewPartitions(view);
    }
    return new Records<>(codec, stream, cluster.host());
  }
}
