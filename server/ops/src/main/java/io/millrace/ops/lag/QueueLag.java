package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.admin.QueueStatus;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The lag of a share group at one moment.
public record QueueLag(SortedMap<TopicPartition, Partition> partitions) {
  /// The lag in one partition.
  ///
  /// @param records [GroupLags#UNKNOWN] if it is unknown; 0 if the group has not started there
  /// @param seconds the age of the oldest unfinished record that is not scheduled
  public record Partition(QueueStatus status, long records, long seconds) {}

  /// Whether this is the type of a share group. Brokers differ in its case.
  public static boolean isQueue(String groupType) {
    return groupType.equalsIgnoreCase("share");
  }

  /// Measures the lag of a share group.
  ///
  /// @param led the partitions that have a leader
  public static QueueLag of(Client client, String groupId, Set<TopicPartition> led) {
    Map<TopicPartition, QueueStatus> statuses = client.admin().queues().status(groupId);
    List<TopicPartition> started =
        statuses.entrySet().stream()
            .filter(each -> each.getValue().startOffset() >= 0 && led.contains(each.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    Map<TopicPartition, Long> ends = client.admin().offsets().end(started);
    Map<TopicPartition, Long> oldest = new TreeMap<>();
    statuses.forEach(
        (partition, status) -> {
          Long end = ends.get(partition);
          if (end != null && status.lag() != 0) {
            oldest.put(partition, oldestDue(status, end));
          }
        });
    Map<TopicPartition, PartitionLag> ages = LagSample.at(client, oldest, led).partitions();
    SortedMap<TopicPartition, Partition> partitions = new TreeMap<>();
    statuses.forEach(
        (partition, status) -> {
          PartitionLag age = ages.get(partition);
          partitions.put(
              partition,
              new Partition(
                  status,
                  records(status, ends.get(partition)),
                  age == null ? 0 : (long) age.seconds().orElse(0)));
        });
    return new QueueLag(partitions);
  }

  /// A record that waits for its delivery time is not late, although it may be the oldest.
  private static long oldestDue(QueueStatus status, long end) {
    QueueStatus.Counts counts = status.counts();
    QueueStatus.Blocker blocker = status.blocker();
    if (counts == null || counts.scheduled() == 0) {
      return status.startOffset();
    }
    return Math.min(end - counts.unread(), blocker == null ? end : blocker.offset());
  }

  /// @param end null if the partition has no leader, or the group has not started there
  private static long records(QueueStatus status, @Nullable Long end) {
    if (status.startOffset() < 0) {
      return status.problem() == null ? 0 : GroupLags.UNKNOWN;
    } else if (end == null) {
      return GroupLags.UNKNOWN;
    }
    return status.lag() >= 0 ? status.lag() : Math.max(0, end - status.startOffset());
  }

  /// The lag in some of the partitions.
  public QueueLag only(Collection<TopicPartition> some) {
    SortedMap<TopicPartition, Partition> kept = new TreeMap<>(partitions);
    kept.keySet().retainAll(some);
    return new QueueLag(kept);
  }

  /// Returns the lag without the keys of the records that hold up some partitions.
  public QueueLag withoutKeys(Set<TopicPartition> hidden) {
    SortedMap<TopicPartition, Partition> shown = new TreeMap<>(partitions);
    shown.replaceAll(
        (name, each) ->
            hidden.contains(name)
                ? new Partition(withoutKey(each.status), each.records, each.seconds)
                : each);
    return new QueueLag(shown);
  }

  private static QueueStatus withoutKey(QueueStatus status) {
    QueueStatus.Blocker record = status.blocker();
    return record == null
        ? status
        : new QueueStatus(
            status.startOffset(),
            status.lag(),
            status.counts(),
            status.expired(),
            status.nextDue(),
            status.fullLimit(),
            status.problem(),
            new QueueStatus.Blocker(
                record.offset(),
                null,
                record.state(),
                record.deliveryCount(),
                record.memberId(),
                record.until(),
                record.recordsBehind()));
  }

  /// The unfinished records of the partitions whose lag is known.
  public long records() {
    return partitions.values().stream().mapToLong(each -> Math.max(0, each.records)).sum();
  }

  public long seconds() {
    return partitions.values().stream().mapToLong(Partition::seconds).max().orElse(0);
  }

  /// The partitions whose lag is unknown.
  public List<TopicPartition> unknown() {
    return partitions.entrySet().stream()
        .filter(each -> each.getValue().records == GroupLags.UNKNOWN)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Whether records are unfinished, or something else needs attention.
  public boolean isNotable() {
    return partitions.values().stream()
        .anyMatch(
            each ->
                each.records != 0 || each.status.expired() > 0 || each.status.problem() != null);
  }

  /// Describes the lag for the user.
  public String summary() {
    String known = "lag %,d records and %,d s".formatted(records(), seconds());
    return unknown().isEmpty()
        ? known
        : known + ", not counting %d partitions where it is unknown".formatted(unknown().size());
  }
}
