package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.fetch.Backlog;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.coordinator.lag.Speed;
import io.millrace.host.Deadline;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The lag of a group at one moment.
///
/// @param leaderless partitions of the group that have no leader, so that their lag is unknown
public record LagSample(
    long atNs,
    SortedMap<TopicPartition, PartitionLag> partitions,
    List<TopicPartition> leaderless) {
  private static final Duration FIRST_RECORD = Duration.ofSeconds(5);

  public static LagSample of(Client client, String groupId) {
    return of(client, groupId, led(client));
  }

  /// The partitions that have a leader, for samples of many groups.
  public static Set<TopicPartition> led(Client client) {
    return Set.copyOf(Partitions.withLeader(client.admin().topics().list()));
  }

  public static LagSample of(Client client, String groupId, Set<TopicPartition> led) {
    return at(client, client.admin().groups().offsets(groupId), led);
  }

  /// Measures the lag of a group whose next records have these offsets.
  static LagSample at(Client client, Map<TopicPartition, Long> positions, Set<TopicPartition> led) {
    SortedMap<TopicPartition, Long> committed = new TreeMap<>(positions);
    List<TopicPartition> leaderless =
        committed.keySet().stream().filter(partition -> !led.contains(partition)).toList();
    committed.keySet().retainAll(led);
    Offsets offsets = client.admin().offsets();
    Map<TopicPartition, Backlog> backlogs =
        offsets.backlog(committed).orElseGet(() -> read(client, committed));
    TreeMap<TopicPartition, PartitionLag> waiting = new TreeMap<>();
    long nowMs = System.currentTimeMillis();
    committed.forEach(
        (partition, offset) -> {
          Backlog backlog = backlogs.get(partition);
          if (backlog != null) {
            waiting.put(
                partition,
                PartitionLag.at(
                    nowMs,
                    offset,
                    backlog.end(),
                    backlog.stable(),
                    backlog.timeMs(),
                    backlog.recordsPerBatch(),
                    backlog.skipped()));
          }
        });
    return new LagSample(System.nanoTime(), waiting, leaderless);
  }

  /// Measures the backlog by reading the next records, for clusters without the DescribeBacklog
  /// API.
  private static Map<TopicPartition, Backlog> read(
      Client client, Map<TopicPartition, Long> committed) {
    Map<TopicPartition, Long> ends = client.admin().offsets().end(committed.keySet());
    Map<TopicPartition, Long> stable = client.admin().offsets().stable(committed.keySet());
    Map<TopicPartition, Long> from = new TreeMap<>(committed);
    from.entrySet().removeIf(each -> each.getValue() >= ends.getOrDefault(each.getKey(), 0L));
    Map<TopicPartition, Long> times = new TreeMap<>();
    Deadline deadline = client.in(FIRST_RECORD);
    try (RecordStream records = client.stream(from, Map.of())) {
      // An open transaction may hold a partition back while others have much to read.
      while (times.size() < from.size() && !deadline.hasPassed(System.nanoTime())) {
        StoredRecord<byte[], byte[]> next = records.next(deadline);
        if (next != null) {
          times.putIfAbsent(new TopicPartition(next.topic(), next.partition()), next.timeMs());
        }
      }
    }
    Map<TopicPartition, Backlog> backlogs = new TreeMap<>();
    ends.forEach(
        (partition, end) ->
            backlogs.put(
                partition,
                new Backlog(
                    end,
                    stable.getOrDefault(partition, end),
                    times.getOrDefault(partition, -1L),
                    0)));
    return backlogs;
  }

  /// The sample for some of the partitions.
  public LagSample only(Collection<TopicPartition> some) {
    SortedMap<TopicPartition, PartitionLag> kept = new TreeMap<>(partitions);
    kept.keySet().retainAll(some);
    return new LagSample(atNs, kept, leaderless.stream().filter(some::contains).toList());
  }

  /// Describes the lag for the user.
  public String summary() {
    String known = "lag %,d records and %,d s".formatted(records(), seconds());
    return leaderless.isEmpty()
        ? known
        : known + ", not counting %d partitions without a leader".formatted(leaderless.size());
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - atNs);
  }

  public long records() {
    return partitions.values().stream().mapToLong(PartitionLag::records).sum();
  }

  /// The age of the oldest unconsumed record, in seconds.
  public long seconds() {
    return (long)
        partitions.values().stream()
            .mapToDouble(waiting -> waiting.seconds().orElse(0))
            .max()
            .orElse(0);
  }

  /// The rates of production and consumption since an earlier sample.
  public Speed since(LagSample earlier) {
    return Speed.between(earlier.partitions, partitions, (atNs - earlier.atNs) / 1e9);
  }

  public Speed since(LagSample earlier, TopicPartition partition) {
    PartitionLag now = partitions.get(partition);
    return Speed.between(
        earlier.partitions,
        now == null ? Map.of() : Map.of(partition, now),
        (atNs - earlier.atNs) / 1e9);
  }
}
