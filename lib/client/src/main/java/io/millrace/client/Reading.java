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

/// Reads a topic without a group: nothing is committed, and no group is affected. From the start of
/// all partitions, unless something else is said.
public final class Reading<K, V> {
  private final Cluster cluster;
  private final FetchSettings settings;
  private final Codec<K, V> codec;
  private Start start = (partitions, ends) -> offsets().start(partitions);
  private List<Integer> only = List.of();

  private interface Start {
    /// @param ends where the partitions end for this reader
    Map<TopicPartition, Long> of(
        List<TopicPartition> partitions, Supplier<Map<TopicPartition, Long>> ends);
  }

  Reading(Cluster cluster, FetchSettings settings, Codec<K, V> codec) {
    this.cluster = cluster;
    this.settings = settings;
    this.codec = codec;
  }

  /// Begins with the first records that are not older than a time.
  public Reading<K, V> from(Instant time) {
    start = (partitions, ends) -> wholeLogs().since(partitions, time);
    return this;
  }

  /// Begins at this offset in each partition, or at the end of those that have not come so far.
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

  /// Offsets that include open transactions. A start that is cut to the last stable offset would
  /// deliver earlier records once the transaction ends.
  private Offsets wholeLogs() {
    return new Offsets(cluster, false);
  }

  /// Begins with the last so many records of each partition. Transaction markers, aborted records
  /// and offsets that compaction has freed do not count.
  public Reading<K, V> last(long records) {
    start = (partitions, ends) -> LastRecords.before(cluster, settings, ends.get(), records);
    return this;
  }

  /// Begins with what comes from now on.
  public Reading<K, V> fromEnd() {
    start = (partitions, ends) -> ends.get();
    return this;
  }

  /// Reads only these partitions.
  public Reading<K, V> partitions(List<Integer> indexes) {
    only = List.copyOf(indexes);
    return this;
  }

  /// The records up to where each partition ends now. The loop over them ends by itself.
  public Records<K, V> untilEnd() {
    return open(true);
  }

  /// The records, and then those that come, also in partitions that are added. The loop over them
  /// ends when it is left, or when the result is closed.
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
