package io.millrace.scenarios.swarm;

import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// The records of one topic id, and the documented rules that may have removed some. A node may
/// apply a setting long after it was changed, so a rule counts until the next audit.
final class TopicLedger {
  /// Markers and unacknowledged records that may follow the last known offset.
  private static final int UNKNOWN_OFFSETS = 50;

  final Uuid id;
  final List<Entry> entries = new ArrayList<>();
  final Set<String> names = new TreeSet<>();
  String name;

  /// When the metadata first showed it under its name, and when they ceased to.
  long bornNanos;

  long deletedNanos = Entry.NEVER;

  /// Whether an operator has tried to delete it.
  boolean mayBeDeleted;

  /// Whether a purge was tried, or it has left the trash.
  boolean mayBePurged;

  private final Map<Integer, PartitionLedger> partitions = new TreeMap<>();
  private boolean mayCompact;
  private long retentionMs = Long.MAX_VALUE;
  private long retentionBytes = Long.MAX_VALUE;

  /// A deletion of records that the cluster has acknowledged.
  record Trim(long offset, long nanos) {}

  static final class PartitionLedger {
    /// The record that has each offset.
    final Map<Long, Entry> holders = new HashMap<>();

    final List<Trim> trims = new ArrayList<>();

    /// The last offset of each range whose loss the product has reported, by its first.
    final SortedMap<Long, Long> reported = new TreeMap<>();

    /// Records below this offset may be gone by a trim, or because tiering was turned off.
    long floor;

    long highest;
    private boolean wasTieredBySetting;

    void report(long first, long last) {
      reported.merge(first, last, Math::max);
    }
  }

  TopicLedger(Uuid id, String name) {
    this.id = id;
    this.name = name;
  }

  PartitionLedger partition(int index) {
    return partitions.computeIfAbsent(index, _ -> new PartitionLedger());
  }

  Collection<PartitionLedger> partitions() {
    return partitions.values();
  }

  /// Notes the settings that are in force on some node.
  void apply(Config config, Topic topic, Archive catalog) {
    boolean isTiered = config.get(TopicKeys.REMOTE_STORAGE_ENABLE);
    List<String> policy = config.get(TopicKeys.CLEANUP_POLICY);
    mayCompact |= policy.contains("compact") && !isTiered;
    if (policy.contains("delete")) {
      retentionMs = lower(retentionMs, config.get(TopicKeys.RETENTION_MS));
      retentionBytes = lower(retentionBytes, config.get(TopicKeys.RETENTION_BYTES));
    }

    for (int index = 0; index < topic.partitionCount(); index++) {
      PartitionLedger partition = partition(index);
      PartitionArchive archive = catalog.of(id, index);
      if (partition.wasTieredBySetting && !isTiered) {
        partition.floor = Math.max(partition.floor, archive.end());
      }
      partition.wasTieredBySetting =
          archive.isTiered() && (isTiered || partition.wasTieredBySetting);
    }
  }

  private static long lower(long limit, long setting) {
    return setting < 0 ? limit : Math.min(limit, setting);
  }

  /// Forgets the settings that are no longer in force. Call [#apply] afterwards.
  void forgetSettings() {
    mayCompact = false;
    retentionMs = Long.MAX_VALUE;
    retentionBytes = Long.MAX_VALUE;
  }

  boolean mayCompact() {
    return mayCompact;
  }

  /// Whether retention, a trim or the end of tiering may have removed a record.
  ///
  /// @param end the end offset of its partition
  /// @param latestMs the latest time that any node has seen
  boolean mayHaveExpired(Entry entry, long end, long latestMs) {
    PartitionLedger partition = partition(entry.partition);
    long offsetsBehind = Math.max(end, partition.highest + UNKNOWN_OFFSETS) - entry.offset;
    return entry.offset < partition.floor
        || latestMs - entry.timestampMs > retentionMs
        || offsetsBehind * Entry.MAX_BYTES >= retentionBytes;
  }

  /// The records in a range of offsets that the last audit has read.
  List<Entry> readable(int partition, long from, long to) {
    return entries.stream()
        .filter(
            each ->
                each.partition == partition
                    && each.offset >= from
                    && each.offset < to
                    && isReadable(each))
        .toList();
  }

  boolean isReadable(Entry entry) {
    return entry.dueNanos != Entry.NEVER && !entry.isExcused && !isReportedLost(entry);
  }

  /// Frees the offsets of the partitions that a rewind has removed. They may be added again.
  void abandonFrom(int partition) {
    entries.stream()
        .filter(each -> each.partition >= partition)
        .forEach(each -> each.isAbandoned = true);
  }

  /// Excuses every record so far.
  void reportAll() {
    partitions.values().forEach(each -> each.report(0, each.highest + UNKNOWN_OFFSETS));
  }

  boolean isReportedLost(Entry entry) {
    return partition(entry.partition).reported.entrySet().stream()
        .anyMatch(
            range ->
                entry.offset < 0
                    || (range.getKey() <= entry.offset && entry.offset <= range.getValue()));
  }

  /// Whether the marker of a record's transaction may be among the offsets that were reported as
  /// lost. Clients do not learn a marker's offset. It is one that no record has, after the
  /// transaction's records and before those that were sent when the marker had been written.
  boolean mayHaveLostMarker(Entry entry) {
    PartitionLedger partition = partition(entry.partition);
    if (!entry.isTransactional || entry.offset < 0 || partition.reported.isEmpty()) {
      return false;
    }
    long after =
        entry.together.stream()
            .filter(each -> each.topic == this && each.partition == entry.partition)
            .mapToLong(each -> each.offset)
            .reduce(entry.offset, Math::max);
    long before =
        partition.holders.values().stream()
            .filter(each -> each.id >= entry.firstIdAfterMarker && !each.isAbandoned)
            .mapToLong(each -> each.offset)
            .reduce(Long.MAX_VALUE, Math::min);
    return partition.reported.entrySet().stream()
        .flatMapToLong(
            range ->
                LongStream.rangeClosed(
                    Math.max(range.getKey(), after + 1), Math.min(range.getValue(), before - 1)))
        .mapToObj(partition.holders::get)
        .anyMatch(holder -> holder == null || holder.isAbandoned);
  }

  /// Notes the offset that the cluster has given a record.
  void place(Entry entry, int index, long offset) {
    World.require(
        entry.offset < 0 || (entry.offset == offset && entry.partition == index),
        () -> "%s is also at offset %d of partition %d".formatted(entry, offset, index));
    PartitionLedger partition = partition(index);
    entry.partition = index;
    entry.offset = offset;
    Entry other = partition.holders.put(offset, entry);
    World.require(
        other == null || other == entry || other.isAbandoned,
        () -> "an offset is given twice: to %s and to %s".formatted(other, entry));
    partition.highest = Math.max(partition.highest, offset);
  }

  @Override
  public String toString() {
    return name;
  }
}
