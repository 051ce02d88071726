package io.millrace.ops.record;

import io.millrace.client.Client;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Returns the records of several partitions backwards, merged by time. Within a partition the
/// higher offset comes first, whatever the producers' clocks said.
///
/// Each partition is read in windows from its end, which grow while they yield nothing. A record is
/// returned once no unread part of another partition can have a newer one.
public final class NewestFirst {
  private static final int MAX_WINDOW = 100_000;

  /// Beyond this, matches are remembered by offset only, and read again when their turn comes. A
  /// node has 4 MiB for each reader over HTTP, which includes the fetched batches.
  private static final long MAX_HELD_BYTES = 1 << 20;

  /// What the caller wants to see and to know.
  public interface Search {
    boolean matches(StoredRecord<byte[], byte[]> record) throws IOException;

    /// Called at least once a second while records are read.
    ///
    /// @param seen how many offsets have been searched
    void progress(long seen) throws IOException;
  }

  private record Match(long offset, long timeMs) {}

  private static final class Part {
    final TopicPartition name;
    final long start;

    /// The matches at and above `low` that are yet to be returned, oldest first.
    final ArrayDeque<Match> matches = new ArrayDeque<>();

    /// The records of the last matches, which are returned first.
    final ArrayDeque<StoredRecord<byte[], byte[]>> held = new ArrayDeque<>();

    long low;
    long window;

    /// The time of the oldest record that was read, which unread ones are assumed not to exceed.
    long lowTimeMs = Long.MAX_VALUE;

    Part(TopicPartition name, long start, long end, long window) {
      this.name = name;
      this.start = start;
      this.low = Math.max(start, end);
      this.window = window;
    }
  }

  private final Client client;
  private final Search search;
  private final int pageSize;
  private final Map<Integer, Part> parts = new TreeMap<>();
  private long heldBytes;
  private long seen;

  /// Searches the partitions of one topic from `ends`, exclusive, down to `starts`.
  ///
  /// @param pageSize how many records the caller expects to take
  public NewestFirst(
      Client client,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      int pageSize,
      Search search) {
    this.client = client;
    this.search = search;
    this.pageSize = pageSize;
    long window = Math.max(2, 2L * pageSize / Math.max(1, ends.size()));
    ends.forEach(
        (name, end) ->
            parts.put(
                name.partition(), new Part(name, starts.getOrDefault(name, end), end, window)));
  }

  /// Returns null when there are no more.
  public @Nullable StoredRecord<byte[], byte[]> next() throws IOException {
    while (true) {
      Optional<Part> best =
          parts.values().stream()
              .filter(part -> !part.matches.isEmpty())
              .max(Comparator.comparingLong(part -> part.matches.getLast().timeMs));
      long bestMs = best.map(part -> part.matches.getLast().timeMs).orElse(Long.MIN_VALUE);
      List<Part> unsure =
          parts.values().stream()
              .filter(
                  part ->
                      part.matches.isEmpty() && part.low > part.start && part.lowTimeMs > bestMs)
              .toList();
      if (!unsure.isEmpty()) {
        read(unsure);
      } else if (best.isEmpty()) {
        return null;
      } else {
        StoredRecord<byte[], byte[]> record = take(best.get());
        if (record != null) {
          return record;
        }
      }
    }
  }

  /// Returns null if the record was deleted since it matched.
  private @Nullable StoredRecord<byte[], byte[]> take(Part part) {
    Match match = part.matches.removeLast();
    if (!part.held.isEmpty()) {
      heldBytes -= size(part.held.getLast());
      return part.held.removeLast();
    }
    try (RecordStream one =
        client.stream(Map.of(part.name, match.offset), Map.of(part.name, match.offset + 1))) {
      return one.next(client.in(Duration.ofSeconds(15)));
    }
  }

  private void read(List<Part> some) throws IOException {
    Map<TopicPartition, Long> from = new TreeMap<>();
    Map<TopicPartition, Long> to = new TreeMap<>();
    for (Part part : some) {
      to.put(part.name, part.low);
      part.low = Math.max(part.start, part.low - part.window);
      part.window = Math.min(part.window * 4, MAX_WINDOW);
      from.put(part.name, part.low);
    }
    long count = 0;
    long reportedNanos = System.nanoTime();
    try (RecordStream records = client.stream(from, to)) {
      while (!records.isAtEnd()) {
        StoredRecord<byte[], byte[]> record = records.next(client.in(Duration.ofMillis(500)));
        if (record != null) {
          count++;
          add(Objects.requireNonNull(parts.get(record.partition())), record);
        }
        if (System.nanoTime() - reportedNanos > 400_000_000L) {
          search.progress(seen + count);
          reportedNanos = System.nanoTime();
        }
      }
    }
    for (Part part : some) {
      seen += Objects.requireNonNull(to.get(part.name)) - part.low;
    }
    search.progress(seen);
  }

  private void add(Part part, StoredRecord<byte[], byte[]> record) throws IOException {
    part.lowTimeMs = Math.min(part.lowTimeMs, record.timeMs());
    if (!search.matches(record)) {
      return;
    }
    part.matches.add(new Match(record.offset(), record.timeMs()));
    part.held.add(record);
    heldBytes += size(record);
    while (heldBytes > MAX_HELD_BYTES || part.held.size() > pageSize) {
      heldBytes -= size(part.held.removeFirst());
    }
    if (part.matches.size() > pageSize) {
      // The oldest match will be found again, if the caller gets that far.
      Match dropped = part.matches.removeFirst();
      part.low = dropped.offset + 1;
      part.lowTimeMs = dropped.timeMs;
    }
  }

  /// The approximate heap of a record.
  public static long size(StoredRecord<byte[], byte[]> record) {
    long headers =
        record.headers().stream()
            .mapToLong(header -> 64 + header.name().length() + length(header.value()))
            .sum();
    return 128 + length(record.key()) + length(record.value()) + headers;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /// The ends for a search that returns what this one has not returned yet; empty if there is
  /// nothing.
  public Map<TopicPartition, Long> rest() {
    Map<TopicPartition, Long> ends = new TreeMap<>();
    for (Part part : parts.values()) {
      long end = part.matches.isEmpty() ? part.low : part.matches.getLast().offset + 1;
      if (end > part.start) {
        ends.put(part.name, end);
      }
    }
    return ends;
  }
}
