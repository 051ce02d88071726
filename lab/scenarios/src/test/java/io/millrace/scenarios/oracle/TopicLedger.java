package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.OffsetRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The records of one topic id, and the documented rules that may have removed some. A node may
/// apply a setting long after it was changed, so a rule counts until the next audit.
public final class TopicLedger {
  static final int MARKER_BYTES = 78;

  /// Markers of transactions that have sent no record, and those that a new coordinator repeats.
  private static final int EXTRA_MARKERS = 20;

  public final Uuid id;
  public final SettingsHistory settings = new SettingsHistory();
  final List<Entry> entries = new ArrayList<>();
  final Set<String> names = new TreeSet<>();
  public String name;

  /// When the metadata first showed it under its name, and when they ceased to.
  public long bornNanos;

  public long deletedNanos = Entry.NEVER;

  /// Whether an operator has tried to delete it.
  public boolean mayBeDeleted;

  /// Whether a broker with stale metadata may see it as deleted, or resolve its name to another
  /// topic. Reset by an audit that finds the topic alive.
  public boolean isNameInDoubt;

  private int deletionsAsked;

  /// The number of deletions in the metadata since the last rewind. A mirror may repeat those of
  /// its source.
  int deletionsSeen;

  /// When an operator first tried to delete it, since it last appeared.
  private long deletionAskedNanos = -1;

  /// Whether a purge was tried, or it has left the trash.
  public boolean mayBePurged;

  /// Whether an operator has tried to purge it. Unlike the end of its time in the trash, that also
  /// removes its table.
  public boolean wasAskedToPurge;

  /// Whether it has left the trash, or never entered it, although no operator tried to purge it.
  public boolean wasPurgedUnasked;

  /// Whether an operator has tried to undelete it.
  public boolean mayBeUndeleted;

  private final Map<Integer, PartitionLedger> partitions = new TreeMap<>();

  /// Whether a setting has ever turned its uploads off.
  boolean mayHavePausedUploads;

  /// The names that transactions have tried to write to. Other topics have no markers.
  private final Set<String> transactedNames;

  /// Whether `local.retention.bytes` may have had a limit since the last audit.
  boolean mayHaveLocalLimit;

  private boolean mayCompact;
  private boolean mayDelete;
  private boolean mayHaveCompacted;
  private long tombstoneMs = Long.MAX_VALUE;
  private long retentionMs = Long.MAX_VALUE;
  private long retentionBytes = Long.MAX_VALUE;

  /// A deletion of records that the cluster has acknowledged.
  public record Trim(long offset, long nanos) {}

  /// The records below an offset may be deleted, if they were sent by a time.
  private record Cut(Excuse excuse, long offset, long nanos) {}

  public static final class PartitionLedger {
    /// The record that has each offset.
    public final Map<Long, Entry> holders = new HashMap<>();

    public final List<Trim> trims = new ArrayList<>();

    private final List<Loss> losses = new ArrayList<>();

    /// The highest offset before which a trim may have deleted records.
    long trimmedTo;

    /// The offsets of the trims that are in progress.
    private final List<Long> openTrims = new ArrayList<>();

    /// The highest start that a replica has had on its disk while it was tiered.
    private long leftDisksTo;

    /// Where the store ended when tiering was turned off; 0 while it is on.
    private long endingStoreEnd;

    /// The records before it were only in the store for some replica when tiering was turned off.
    private long untieredTo;

    /// Those two offsets from before each rewind, after which other records may get the offsets.
    private final List<Cut> earlierCuts = new ArrayList<>();

    final UploadHistory uploads = new UploadHistory();

    boolean wasTieredBySetting;

    /// Whether it has been read from the store, by its setting or after a restore.
    private boolean wasTiered;

    private Stream<Cut> cutsUntil(long nanos) {
      return Stream.of(
          new Cut(Excuse.TRIM, openTrims.stream().reduce(trimmedTo, Math::max), nanos),
          new Cut(Excuse.END_OF_TIERING, untieredTo, nanos));
    }

    /// Notes where a tiered replica begins on its disk.
    void noteLocalStart(long offset) {
      leftDisksTo = Math.max(leftDisksTo, offset);
      updateUntiered();
    }

    private void updateUntiered() {
      untieredTo = Math.max(untieredTo, Math.min(endingStoreEnd, leftDisksTo));
    }

    /// Limits the trims so far to the records that were sent by now.
    void closeCuts(long nanos) {
      cutsUntil(nanos).filter(cut -> cut.offset > 0).forEach(earlierCuts::add);
      trimmedTo = 0;
      untieredTo = 0;
      endingStoreEnd = 0;
      leftDisksTo = 0;
    }

    /// The first offset from `from` on that no record is known to have.
    private long firstFreeOffset(long from) {
      return LongStream.iterate(from, offset -> offset + 1)
          .filter(this::isFree)
          .findFirst()
          .orElseThrow();
    }

    private boolean isFree(long offset) {
      Entry holder = holders.get(offset);
      return holder == null || holder.isAbandoned;
    }
  }

  TopicLedger(Uuid id, String name, Set<String> transactedNames) {
    this.transactedNames = transactedNames;
    this.id = id;
    this.name = name;
  }

  /// Its present and earlier names.
  public Set<String> names() {
    return names;
  }

  public PartitionLedger partition(int index) {
    return partitions.computeIfAbsent(index, _ -> new PartitionLedger());
  }

  /// Notes that an operator asks to delete the topic.
  public void beginDeletion(long nanos) {
    mayBeDeleted = true;
    isNameInDoubt = true;
    deletionsAsked++;
    if (deletionAskedNanos < bornNanos) {
      deletionAskedNanos = nanos;
    }
  }

  /// Notes that the metadata have ceased to show it. One command excuses one deletion.
  void noteDeleted(long nanos) {
    Checks.require(++deletionsSeen <= deletionsAsked, () -> "topic " + this + " has vanished");
    deletedNanos = nanos;
  }

  /// The earliest time that its deletion may carry. The controller takes the time at its decision,
  /// and a disk that hangs delays the commit.
  public long earliestDeletionNanos() {
    return deletedNanos == Entry.NEVER ? Entry.NEVER : Math.max(bornNanos, deletionAskedNanos);
  }

  /// Notes that an operator asks to delete the records before an offset.
  public void beginTrim(int index, long offset) {
    partition(index).openTrims.add(offset);
  }

  /// A trim that the policy has forbidden excuses nothing. But the client may have retried it, and
  /// another policy may have allowed the first attempt.
  public void endTrim(int index, long offset, boolean isForbidden) {
    PartitionLedger partition = partition(index);
    partition.openTrims.remove((Long) offset);
    if (!isForbidden || mayDelete) {
      partition.trimmedTo = Math.max(partition.trimmedTo, offset);
    }
  }

  Collection<PartitionLedger> partitions() {
    return partitions.values();
  }

  /// Notes the settings that are in force on some node.
  void apply(Config config, Topic topic, Archive catalog) {
    apply(config);
    for (int index = 0; index < topic.partitionCount(); index++) {
      PartitionArchive archive = catalog.of(id, index);
      applyTiering(
          index, config.get(TopicKeys.REMOTE_STORAGE_ENABLE), archive.isTiered(), archive.end());
    }
  }

  /// Notes what is in the store now, even of a topic in the trash.
  void noteUploads(Archive catalog, long nanos) {
    partitions.forEach(
        (index, partition) -> {
          PartitionArchive archive = catalog.of(id, index);
          partition.uploads.note(nanos, new OffsetRange(archive.start(), archive.end()));
        });
  }

  void apply(Config config) {
    List<String> policy = config.get(TopicKeys.CLEANUP_POLICY);
    mayCompact |= policy.contains("compact") && !config.get(TopicKeys.REMOTE_STORAGE_ENABLE);
    mayHavePausedUploads |=
        config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE) || !config.get(TopicKeys.BACKUP_ENABLE);
    mayHaveLocalLimit |= config.get(TopicKeys.LOCAL_RETENTION_BYTES) >= 0;
    mayHaveCompacted |= policy.contains("compact");
    tombstoneMs = lower(tombstoneMs, config.get(TopicKeys.DELETE_RETENTION_MS));
    mayDelete |= !policy.equals(List.of("compact"));
    if (policy.contains("delete")) {
      retentionMs = lower(retentionMs, config.get(TopicKeys.RETENTION_MS));
      retentionBytes = lower(retentionBytes, config.get(TopicKeys.RETENTION_BYTES));
    }
  }

  void applyTiering(int index, boolean isEnabled, boolean isTiered, long storeEnd) {
    PartitionLedger partition = partition(index);
    if (partition.wasTieredBySetting && !isEnabled) {
      partition.endingStoreEnd = Math.max(partition.endingStoreEnd, storeEnd);
      partition.updateUntiered();
    } else if (isEnabled && isTiered) {
      partition.endingStoreEnd = 0;
    }
    partition.wasTiered |= isTiered;
    partition.wasTieredBySetting = isTiered && (isEnabled || partition.wasTieredBySetting);
  }

  private static long lower(long limit, long setting) {
    return setting < 0 ? limit : Math.min(limit, setting);
  }

  /// Forgets the settings that are no longer in force. Call [#apply] afterwards.
  void forgetSettings() {
    mayHaveLocalLimit = false;
    mayCompact = false;
    mayDelete = false;
    tombstoneMs = Long.MAX_VALUE;
    retentionMs = Long.MAX_VALUE;
    retentionBytes = Long.MAX_VALUE;
  }

  boolean mayReplace(Entry entry) {
    return mayCompact || entry.replacedBeforeRewind != null;
  }

  /// Whether the topic may have had the policy `compact` since the last audit.
  boolean mayCompact() {
    return mayCompact;
  }

  /// Whether the topic has ever had the policy `compact`.
  boolean mayHaveCompacted() {
    return mayHaveCompacted;
  }

  boolean hasReportedLoss(int index, long first, long last) {
    return partition(index).losses.stream()
        .anyMatch(each -> each.first() <= last && first <= each.last());
  }

  boolean mayDropTombstones(long ageMs) {
    return mayCompact && ageMs >= tombstoneMs;
  }

  /// The rule that may have moved the start of the partition beyond a record.
  ///
  /// @param minOffset the lowest offset that the record may have, if its offset is unknown
  /// @param latestMs the latest time that any node has seen
  Optional<Excuse> expiry(Entry entry, long minOffset, long latestMs) {
    PartitionLedger partition = partition(entry.partition);
    long offset =
        entry.knownOffset() < 0 ? partition.firstFreeOffset(minOffset) : entry.knownOffset();
    return Stream.concat(partition.earlierCuts.stream(), partition.cutsUntil(Entry.NEVER))
        .filter(cut -> offset < cut.offset && entry.sentNanos <= cut.nanos)
        .map(Cut::excuse)
        .findFirst()
        .or(() -> retention(entry, latestMs));
  }

  /// Retention deletes a segment that is not uploaded yet, while the store may keep earlier ones.
  boolean mayExpireBeforeUpload(Entry entry, long latestMs) {
    return partition(entry.partition).wasTiered && retention(entry, latestMs).isPresent();
  }

  private boolean isPastRetention(Entry entry, long latestMs) {
    return latestMs - entry.timestampMs > retentionMs;
  }

  private Optional<Excuse> retention(Entry entry, long latestMs) {
    if (isPastRetention(entry, latestMs)) {
      return Optional.of(Excuse.RETENTION_TIME);
    } else if (retentionBytes < Long.MAX_VALUE
        && later(entry).mapToLong(each -> each.bytes).sum()
                + extraMarkerBytes()
                + (long) entry.laterRestores * RecordBatches.HEADER_SIZE
            >= retentionBytes) {
      return Optional.of(Excuse.RETENTION_SIZE);
    }
    return Optional.empty();
  }

  private int extraMarkerBytes() {
    return names.stream().anyMatch(transactedNames::contains) ? EXTRA_MARKERS * MARKER_BYTES : 0;
  }

  /// The records that may follow one in its partition.
  private Stream<Entry> later(Entry entry) {
    return entries.stream()
        .filter(
            each ->
                each != entry
                    && each.partition == entry.partition
                    && (each.offset < 0 || each.offset > entry.knownOffset()))
        // A record without a response is settled by the next audit at the latest.
        .filter(each -> each.offset >= 0 || entry.id < each.firstIdAfterMarker);
  }

  /// The records that may have replaced one.
  Stream<Entry> successors(Entry entry) {
    return later(entry)
        .filter(each -> !each.isUndone)
        .filter(each -> each.key.equals(entry.key) && (!each.isAborted || mayHaveLostMarker(each)));
  }

  /// Whether these records have a key, but not the last record that is due for it.
  public boolean hasOutdatedKey(List<StoredRecord<String, String>> records) {
    Map<String, Long> last = new HashMap<>();
    records.forEach(each -> last.put(each.partition() + " " + each.key(), each.offset()));
    return entries.stream()
        .anyMatch(
            each ->
                each.dueNanos != Entry.NEVER
                    && each.offset > last.getOrDefault(TopicAudit.slot(each), Long.MAX_VALUE));
  }

  /// Whether these records lack an expired one behind the first of its partition, in a topic that
  /// may be compacted.
  public boolean hasExpiredGap(List<StoredRecord<String, String>> records, long latestMs) {
    if (!mayCompact) {
      return false;
    }
    Map<Integer, NavigableSet<Long>> offsets = new HashMap<>();
    records.forEach(
        each -> offsets.computeIfAbsent(each.partition(), _ -> new TreeSet<>()).add(each.offset()));
    return offsets.entrySet().stream()
        .anyMatch(
            read ->
                due(read.getKey(), read.getValue().first(), Long.MAX_VALUE).stream()
                    .anyMatch(
                        each ->
                            !read.getValue().contains(each.offset)
                                && isPastRetention(each, latestMs)));
  }

  boolean mayHaveTransactionAt(int partition, long offset) {
    return entries.stream()
        .filter(each -> each.isTransactional)
        .anyMatch(
            each -> each.offset < 0 || (each.partition == partition && each.offset == offset));
  }

  /// The records in a range of offsets that the cluster has acknowledged or shown.
  List<Entry> due(int partition, long from, long to) {
    return entries.stream()
        .filter(
            each ->
                each.topic == this
                    && each.partition == partition
                    && each.offset >= Math.max(from, 0)
                    && each.offset < to
                    && each.dueNanos != Entry.NEVER)
        .toList();
  }

  /// Why a record may be absent, as of the last audit.
  Optional<Excuse> knownExcuse(Entry entry) {
    return Optional.ofNullable(entry.excuse)
        .or(() -> Optional.ofNullable(entry.replacedBeforeRewind))
        .or(() -> loss(entry));
  }

  /// Whether compaction may have removed a record at any time.
  boolean mayBeCompacted(Entry entry) {
    return mayHaveCompacted && (entry.isTombstone || successors(entry).findAny().isPresent());
  }

  /// Frees the offsets of the partitions that a rewind has removed. They may be added again.
  void abandonFrom(int partition) {
    entries.stream()
        .filter(each -> each.partition >= partition)
        .forEach(each -> each.isAbandoned = true);
  }

  void report(Loss loss) {
    partition(loss.partition().partition()).losses.add(loss);
  }

  void withdraw(Loss loss) {
    partition(loss.partition().partition()).losses.remove(loss);
  }

  /// The excuse for a record that damage or a restore has taken. A transaction whose marker is lost
  /// may count as aborted in that partition.
  Optional<Excuse> loss(Entry entry) {
    return loss(entry, 0);
  }

  /// @param minOffset the lowest offset that the record may have, if its offset is unknown
  Optional<Excuse> loss(Entry entry, long minOffset) {
    boolean isLost =
        entry.knownOffset() < 0
            ? hasLostFreeOffset(entry, Span.open(entry.sentNanos, minOffset))
            : isReportedLost(entry, entry.knownOffset());
    return isLost
        ? Optional.of(Excuse.REPORTED_LOSS)
        : lostMarker(entry).or(() -> Optional.ofNullable(entry.gap));
  }

  /// Whether a record is reported as lost, if it was at this offset.
  boolean isReportedLost(Entry entry, long offset) {
    return lostOffsets(entry, new Span(entry.sentNanos, offset, offset + 1)).findAny().isPresent();
  }

  /// The excuse for a record that the store had lost, and that the operator has given up.
  Optional<Excuse> givenUp(Entry entry) {
    Span place = new Span(entry.sentNanos, entry.offset, entry.offset + 1);
    return losses(entry)
        .filter(each -> each.kind() != Loss.Kind.ON_DISK)
        .flatMapToLong(each -> each.within(place))
        .mapToObj(_ -> Excuse.GIVEN_UP)
        .findAny();
  }

  /// The excuse for a second copy of a record, which had been at `offset` first.
  Optional<Excuse> retry(Entry entry, long offset) {
    return isReportedLost(entry, offset) ? Optional.of(Excuse.RETRY_AFTER_LOSS) : Optional.empty();
  }

  /// The excuse for a record behind one that was sent later: its first copy may be lost.
  Optional<Excuse> retryBehind(Entry entry, Entry later) {
    return hasLostFreeOffset(entry, new Span(entry.sentNanos, 0, later.offset))
        ? Optional.of(Excuse.RETRY_AFTER_LOSS)
        : Optional.empty();
  }

  private LongStream lostOffsets(Entry entry, Span span) {
    return losses(entry).flatMapToLong(each -> each.within(span));
  }

  private Stream<Loss> losses(Entry entry) {
    return partition(entry.partition).losses.stream()
        .filter(each -> entry.isTransactional || !each.isOnlyOfTransactions());
  }

  /// Whether a span has a lost offset that no record is known to have.
  private boolean hasLostFreeOffset(Entry entry, Span span) {
    return lostOffsets(entry, span).anyMatch(partition(entry.partition)::isFree);
  }

  Optional<Excuse> lostMarker(Entry entry) {
    return mayHaveLostMarker(entry) ? Optional.of(Excuse.LOST_MARKER) : Optional.empty();
  }

  boolean mayHaveLostMarker(Entry entry) {
    return entry.isTransactional
        && !partition(entry.partition).losses.isEmpty()
        && hasLostFreeOffset(entry, markerSpan(entry));
  }

  /// Clients do not learn a marker's offset. It is after the transaction's records, and before
  /// those that were sent when the marker had been written.
  Span markerSpan(Entry entry) {
    long after =
        entry.together.stream()
            .filter(each -> each.topic == this && each.partition == entry.partition)
            .mapToLong(each -> each.offset)
            .reduce(entry.knownOffset(), Math::max);
    long before =
        partition(entry.partition).holders.values().stream()
            .filter(each -> each.id >= entry.firstIdAfterMarker && !each.isAbandoned)
            .mapToLong(each -> each.offset)
            .reduce(Long.MAX_VALUE, Math::min);
    return new Span(entry.sentNanos, after + 1, before);
  }

  /// Notes the offset at which a mirror, a table or a queue shows a record. Its producer may not
  /// have learned one. A record that was sent by name may be in another topic.
  void noteSeen(Entry entry, long offset) {
    if (entry.topic == this && !entry.isByName) {
      entry.seenOffset = offset;
    }
  }

  /// Notes the offset that the cluster has given a record.
  void place(Entry entry, int index, long offset) {
    Checks.require(
        entry.offset < 0 || (entry.offset == offset && entry.partition == index),
        () -> "%s is also at offset %d of partition %d".formatted(entry, offset, index));
    PartitionLedger partition = partition(index);
    entry.partition = index;
    entry.offset = offset;
    Entry other = partition.holders.put(offset, entry);
    Checks.require(
        other == null || other == entry || other.isAbandoned,
        () -> "an offset is given twice: to %s and to %s".formatted(other, entry));
  }

  @Override
  public String toString() {
    return name;
  }
}
