package io.millrace.metadata.archive;

import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The catalog of what the cluster has in its object store: a part of the cluster's image. An
/// upload counts once it is here.
///
/// @param writers the last report of each broker that uploads
/// @param topics the archives of the partitions, by topic id and index
/// @param extents the number of all extents
public record Archive(
    ArchiveRecord state,
    PSortedMap<Integer, ArchiveWriterRecord> writers,
    PSortedMap<Uuid, PSortedMap<Integer, PartitionArchive>> topics,
    int extents) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.archive";

  /// The feature of nodes that know tickets, partial manifests and skipped extents.
  public static final String TICKETS_FEATURE = "millrace.archive.tickets";

  /// How many tickets the metadata keep.
  public static final int TICKETS = 16;

  public static final Archive NONE =
      new Archive(ArchiveRecord.builder().build(), TreePMap.empty(), TreePMap.empty(), 0);

  /// Whether a broker has given the archive its id.
  public boolean hasBegun() {
    return !state.id().equals(Uuid.ZERO);
  }

  /// The partitions of a topic that anything is known of, by index.
  public PSortedMap<Integer, PartitionArchive> of(Uuid topicId) {
    return topics.getOrDefault(topicId, TreePMap.empty());
  }

  public PartitionArchive of(Uuid topicId, int partition) {
    return of(topicId).getOrDefault(partition, PartitionArchive.NONE);
  }

  /// The archives of all partitions.
  public Stream<PartitionArchive> partitions() {
    return topics.values().stream().flatMap(each -> each.values().stream());
  }

  /// The extents of all partitions.
  public Stream<Extent> allExtents() {
    return partitions().flatMap(each -> each.extents().stream());
  }

  /// The objects that several partitions share, and of which a part no longer counts. That part
  /// leaves the store when the others have been rewritten.
  public Set<StoredObject> partlyDeadObjects() {
    Map<StoredObject, Long> live = new HashMap<>();
    allExtents()
        .filter(each -> each.bytes() + (long) each.indexBytes() < each.stored().bytes())
        .forEach(
            each -> live.merge(each.stored(), each.bytes() + (long) each.indexBytes(), Long::sum));
    live.entrySet().removeIf(each -> each.getValue() == each.getKey().bytes());
    return live.keySet();
  }

  /// Whether a ticket was taken by another history of these metadata: by a copy of the cluster, or
  /// before its disks were put back. An earlier one than those that are kept counts as an own one.
  public boolean isForeign(long sequence, long ticket) {
    long age = state.sequence() - sequence;
    List<Long> tickets = state.tickets();
    return age < 0
        || (age < tickets.size() && tickets.get(tickets.size() - 1 - (int) age) != ticket);
  }

  /// Whether an object belongs to another archive, such as the source of a restore.
  public boolean isBorrowed(StoredObject object) {
    return !object.archive().equals(state.id());
  }

  /// The time up to which this catalog restores everything; -1 if there is none yet. Transactions
  /// take longer to become restorable than other records. One that begins after a pause does not
  /// take back the time that was saved during the pause.
  public long restorableMs() {
    OptionalLong firstLaterCommitMs =
        allExtents()
            .filter(each -> each.maxCommitMs() > state.transactionsMs())
            .mapToLong(Extent::minCommitMs)
            .min();
    if (firstLaterCommitMs.isEmpty() && partitions().allMatch(each -> each.openFrom() < 0)) {
      return state.completeMs();
    }
    // A topic that joins the backup may bring commits from before the saved time.
    long savedMs = Math.min(state.savedMs(), firstLaterCommitMs.orElse(Long.MAX_VALUE) - 1);
    return Math.min(state.completeMs(), Math.max(state.transactionsMs(), savedMs));
  }

  /// The time up to which a partition stays complete if its uploads end now.
  public long completeMsOf(PartitionArchive partition) {
    long ms =
        partition.openFrom() < 0
            ? state.completeMs()
            : Math.min(state.completeMs(), state.transactionsMs());
    return Math.clamp(ms, 0, partition.completeMs());
  }

  /// The records that drop a topic, and have its bytes removed from the store without delay.
  ///
  /// @param offset that of the image
  public List<MetadataRecord> recordsToPurge(Uuid topicId, long offset) {
    return topics.containsKey(topicId)
        ? List.of(recordToDrop(topicId), state.toBuilder().purgedOffset(offset + 1).build())
        : List.of();
  }

  /// The record that drops all partitions of a topic.
  public static PartitionArchiveRecord recordToDrop(Uuid topicId) {
    return PartitionArchiveRecord.builder().topicId(topicId).partitionId(-1).build();
  }

  public Archive apply(ArchiveRecord record) {
    return new Archive(record, writers, topics, extents);
  }

  public Archive apply(ArchiveWriterRecord record) {
    return new Archive(state, writers.plus(record.brokerId(), record), topics, extents);
  }

  public Archive apply(PartitionArchiveRecord record) {
    PSortedMap<Integer, PartitionArchive> topic = of(record.topicId());
    if (record.partitionId() < 0) {
      int removed = topic.values().stream().mapToInt(each -> each.extents().size()).sum();
      return new Archive(state, writers, topics.minus(record.topicId()), extents - removed);
    }
    PartitionArchive before = of(record.topicId(), record.partitionId());
    PartitionArchive after = before.after(record);
    return new Archive(
        state,
        writers,
        topics.plus(record.topicId(), topic.plus(record.partitionId(), after)),
        extents + after.extents().size() - before.extents().size());
  }

  /// The records that rebuild this catalog from scratch. None without a store, so that earlier
  /// versions can read the snapshots of such a cluster.
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>(writers.values());
    if (hasBegun()) {
      records.add(state);
    }
    topics.forEach(
        (id, partitions) ->
            partitions.forEach((index, each) -> records.addAll(each.toRecords(id, index))));
    return records;
  }
}
