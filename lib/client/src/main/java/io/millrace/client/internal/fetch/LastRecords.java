package io.millrace.client.internal.fetch;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.fetch.Reset;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Finds the start offset of the last N records of partitions. Offsets cannot simply be subtracted,
/// because transaction markers, aborted records and compaction leave gaps. So this reads backwards
/// in growing windows.
public final class LastRecords {
  /// The maximum size of a window that exceeds the number of missing records. It is bounded because
  /// the search keeps record offsets in memory.
  private static final long MAX_SPARSE_WINDOW = 1 << 20;

  /// The search state of one partition. The window is `from` (inclusive) to `to` (exclusive).
  private static final class Search {
    final long logStart;
    final ArrayDeque<Long> newest = new ArrayDeque<>();
    long from;
    long to;
    long missing;
    long found;

    Search(long logStart, long end, long count) {
      this.logStart = logStart;
      this.missing = count;
      this.to = end;
      this.from = Math.max(logStart, end - count);
    }

    boolean isSparse() {
      return to - from > missing;
    }

    /// Whether the rest of the log is needed in full, so it need not be counted.
    boolean takesRest() {
      return missing == 0 || (from <= logStart && !isSparse());
    }

    void count(long offset) {
      found++;
      if (isSparse()) {
        newest.addLast(offset);
        if (newest.size() > missing) {
          newest.removeFirst();
        }
      }
    }

    /// Returns false if the search is over, with its result in `from`.
    boolean moveBack() {
      if (found >= missing) {
        from = newest.isEmpty() ? from : newest.getFirst();
        return false;
      }
      if (from <= logStart) {
        return false;
      }
      missing -= found;
      long window = Math.max(missing, Math.min(MAX_SPARSE_WINDOW, 4 * (to - from) + 16));
      to = from;
      from = Math.max(logStart, to - window);
      found = 0;
      newest.clear();
      return true;
    }
  }

  private LastRecords() {}

  /// Returns each partition's offset from which this reader gets `count` records up to the end, or
  /// the log start offset if there are fewer.
  public static Map<TopicPartition, Long> before(
      Cluster cluster, FetchSettings settings, Map<TopicPartition, Long> ends, long count) {
    if (count < 0) {
      throw new IllegalArgumentException("the number of records is negative: " + count);
    }
    Map<TopicPartition, Long> starts = new Offsets(cluster, false).start(ends.keySet());
    Map<TopicPartition, Search> all = new TreeMap<>();
    ends.forEach(
        (partition, end) ->
            all.put(partition, new Search(starts.getOrDefault(partition, 0L), end, count)));
    Map<TopicPartition, Search> open = new TreeMap<>(all);
    while (true) {
      open.values().removeIf(Search::takesRest);
      if (open.isEmpty()) {
        break;
      }
      countWindows(cluster, settings, open);
      open.values().removeIf(search -> !search.moveBack());
    }
    Map<TopicPartition, Long> positions = new TreeMap<>();
    all.forEach((partition, search) -> positions.put(partition, search.from));
    return positions;
  }

  private static void countWindows(
      Cluster cluster, FetchSettings settings, Map<TopicPartition, Search> searches) {
    Map<TopicPartition, Long> from = new TreeMap<>();
    Map<TopicPartition, Long> to = new TreeMap<>();
    searches.forEach((partition, search) -> from.put(partition, search.from));
    searches.forEach((partition, search) -> to.put(partition, search.to));
    Fetcher fetcher = new Fetcher(cluster, settings, Reset.START);
    try (RecordStream stream = new RecordStream(fetcher, cluster.host().clock(), from, to)) {
      while (!stream.isAtEnd()) {
        try {
          StoredRecord<byte[], byte[]> record = stream.next(cluster.patience());
          if (record != null) {
            Objects.requireNonNull(
                    searches.get(new TopicPartition(record.topic(), record.partition())))
                .count(record.offset());
          } else if (!stream.isAtEnd()) {
            throw new ClientException.TimedOut(
                "counting the last records of " + stream.partitions() + " did not succeed in time",
                false,
                null);
          }
        } catch (ClientException.Unreadable e) {
          // The actual reader hits the same corruption and reports it.
        }
      }
    }
  }
}
