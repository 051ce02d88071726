package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Judges the committed records of one topic, as a cluster serves them:
///
/// - An acknowledged record is there, unless it has an [Excuse].
/// - An aborted or trimmed record is not, and no value outlives a later one or its tombstone.
/// - Records are unchanged, at the offsets that were acknowledged, and in the order of sending.
public final class TopicAudit {
  private static final String NAME = "topic";

  final Ledger ledger;
  final TopicLedger topic;
  final Contents contents;
  final Set<Entry> present = new LinkedHashSet<>();

  /// The last present record of each key in each partition.
  private final Map<String, Entry> newest = new HashMap<>();

  /// The offset of the first present record of each partition.
  private final Map<Integer, Long> firstOffsets = new HashMap<>();

  /// The offset of the first record of each partition that no replica or copy may lack.
  private final Map<Integer, Long> firstKept = new HashMap<>();

  /// What a cluster serves of a topic, once all its transactions have ended.
  ///
  /// @param ends the end offsets, by partition
  /// @param latestMs the latest time that any node has seen
  /// @param skewMs how far the clocks of the nodes have been apart
  public record Contents(
      Uuid topicId,
      List<StoredRecord<String, String>> records,
      List<Long> ends,
      long latestMs,
      long skewMs) {}

  /// Checks that the records are those that were sent.
  public TopicAudit(Ledger ledger, Contents contents) {
    this.ledger = ledger;
    this.topic = ledger.topic(contents.topicId);
    this.contents = contents;
    for (StoredRecord<String, String> record : contents.records) {
      Entry entry = ledger.entry(Entry.idOf(record));
      if (entry.isByName && entry.offset < 0 && entry.topic != topic) {
        entry.topic = topic;
        topic.entries.add(entry);
      }
      Checks.require(
          entry.topic == topic && entry.matches(record),
          () -> "%s is not what was sent as %s".formatted(record, entry));
      Checks.require(present.add(entry), () -> entry + " is there twice");
      Checks.require(!entry.isRefused, () -> entry + " was refused, but is there");
      topic.place(entry, record.partition(), record.offset());
      newest.put(slot(entry), entry);
      firstOffsets.merge(record.partition(), record.offset(), Math::min);
    }
  }

  private void checkOrder() {
    Map<List<Object>, Entry> latest = new HashMap<>();
    for (Entry entry : present) {
      if (entry.sender != null) {
        Entry last =
            latest.merge(
                List.of(entry.sender, entry.partition), entry, (a, b) -> a.id > b.id ? a : b);
        if (last != entry) {
          ledger
              .excuses()
              .require(
                  NAME,
                  entry.id,
                  topic.retryBehind(entry, last),
                  () -> "%s has overtaken %s".formatted(last, entry));
        }
      }
    }
  }

  static String slot(Entry entry) {
    return entry.partition + " " + entry.key;
  }

  /// A record that can be read is a promise too, and so are the others of its transaction.
  void takePromises() {
    ledger.noteMarkers(topic.entries);
    for (Entry seen : present) {
      seen.gap = null;
      for (Entry each : seen.isAborted ? List.<Entry>of() : seen.together) {
        boolean isKept = each.topic != null && (!each.topic.mayBeDeleted || each.offset >= 0);
        if (each == seen || (isKept && !topic.mayHaveLostMarker(seen))) {
          each.dueNanos = Math.min(each.dueNanos, ledger.nanos());
        }
      }
    }
  }

  /// Checks all promises. Records keep their excuses, even if they are present: another replica may
  /// have removed them.
  void settle() {
    check(Entry.NEVER, RestoreNotes.NONE);
    for (Entry entry : topic.entries) {
      // An undelete may show later that a transaction without a response was committed.
      boolean mayBeDue =
          entry.dueNanos != Entry.NEVER || (entry.isTransactional && !entry.isAborted);
      if (entry.topic == topic && (mayBeDue || present.contains(entry))) {
        entry.excuse = removalSinceReplacement(entry).or(() -> removal(entry)).orElse(null);
        entry.mayLeaveHole = mayLeaveHole(entry);
        // Compaction removes expired records without moving the start offset. A replica that was
        // behind keeps its older ones, and copies the gap.
        entry.wasGoneFromCompactedStart |=
            entry.excuse == Excuse.RETENTION_TIME && topic.mayCompact() && isBeforeFirst(entry);
        entry.replacedBeforeRewind = null;
        entry.wasPresent = present.contains(entry);
      }
    }
  }

  /// Checks a second cluster, which has restored the topic. Its losses excuse nothing elsewhere.
  public void checkRestored(long horizonNanos, RestoreNotes notes, List<Loss> losses) {
    List<Loss> own =
        losses.stream().filter(each -> topic.names.contains(each.partition().topic())).toList();
    own.forEach(topic::report);
    check(horizonNanos, notes);
    own.forEach(topic::withdraw);
  }

  /// Checks what the cluster had promised before a time.
  private void check(long horizonNanos, RestoreNotes notes) {
    checkOrder();
    for (Entry entry : topic.entries) {
      if (present.contains(entry)) {
        checkPresent(entry, horizonNanos);
      } else if (entry.dueNanos < horizonNanos && entry.topic == topic) {
        checkMissing(entry, notes.excuse(topic, entry, horizonNanos));
      } else if (entry.isReleased) {
        ledger.excuses().count(NAME, entry.id, Excuse.AFTER_REWIND);
      }
    }
  }

  private void checkPresent(Entry entry, long horizonNanos) {
    ledger.checkNotAborted(NAME, topic, entry, "can be read");
    for (TopicLedger.Trim trim : topic.partition(entry.partition).trims) {
      Checks.require(
          entry.offset >= trim.offset() || trim.nanos() >= horizonNanos,
          () ->
              "%s was erased by a trim at %.3f, but can be read"
                  .formatted(entry, trim.nanos() / 1e9));
    }
  }

  private void checkMissing(Entry entry, Optional<Excuse> ofRestore) {
    Optional<Excuse> loss = topic.loss(entry).or(() -> ofRestore);
    Entry last = newest.get(slot(entry));
    // A job replaces no other. Retention may remove it from disk while the store has older ones.
    Checks.require(
        loss.isPresent()
            || last == null
            || last.offset > entry.offset
            || TopicKind.of(topic.name).orElseThrow() == TopicKind.JOBS,
        () -> "%s was erased by %s, but has returned without it".formatted(last, entry));
    ledger
        .excuses()
        .require(
            NAME,
            entry.id,
            loss.or(() -> removal(entry)),
            () ->
                "%s is lost, and nothing has reported that. The partitions end at %s. Its key has %s"
                    .formatted(
                        entry,
                        contents.ends,
                        topic.entries.stream()
                            .filter(each -> slot(each).equals(slot(entry)))
                            .toList()));
    Checks.require(
        loss.isPresent()
            || isBeforeFirst(entry)
            || entry.wasGoneFromCompactedStart
            || mayLeaveHole(entry),
        () ->
            "%s is missing behind records that are there, and its excuse removes only the first ones"
                .formatted(entry));
  }

  private boolean isBeforeFirst(Entry entry) {
    return entry.offset < firstOffsets.getOrDefault(entry.partition, Long.MAX_VALUE);
  }

  /// Checks that a replica, which may lead next, has not deleted more than it may.
  ///
  /// @param start from before the topic was read
  public void checkReplica(ReplicaStart start) {
    if (start.topicId().equals(topic.id)) {
      Optional<Entry> lost = kept(start.partition(), 0, start.offset() - 1).findFirst();
      Checks.require(
          lost.isEmpty(),
          () ->
              "%s is lost on %s, whose log begins at offset %d"
                  .formatted(lost.orElseThrow(), start.node(), start.offset()));
    }
  }

  /// Checks a record that a table or a mirror has. The topic must have committed it.
  void checkCommitted(String audit, Entry entry) {
    boolean mayBeOfNamesake = entry.isByName && entry.topic != topic;
    // The audit of the topic judges those that were acknowledged.
    if (!present.contains(entry) && entry.dueNanos == Entry.NEVER && !mayBeOfNamesake) {
      entry.excuse = removal(entry).orElse(null);
      ledger
          .excuses()
          .require(
              audit,
              entry.id,
              excuse(entry),
              () -> "%s is in the %s, but its topic has not committed it".formatted(entry, audit));
    }
  }

  /// The records in a range of offsets that are there, and that no reader may have missed.
  Stream<Entry> kept(int partition, long first, long last) {
    return present.stream()
        .filter(
            each ->
                each.partition == partition
                    && each.offset >= first
                    && each.offset <= last
                    && excuse(each).isEmpty());
  }

  /// Whether a record has gone since the last audit, and nothing explains that so far.
  public boolean hasNewLoss() {
    return topic.entries.stream()
        .anyMatch(
            each ->
                each.wasPresent
                    && each.dueNanos != Entry.NEVER
                    && !present.contains(each)
                    && excuse(each).isEmpty());
  }

  /// Why a reader of the topic may have missed a record.
  Optional<Excuse> excuse(Entry entry) {
    return topic.loss(entry).or(() -> removal(entry));
  }

  /// The documented rule that may have removed a record.
  Optional<Excuse> removal(Entry entry) {
    // Retention cannot reach a backdated record behind one that has to stay.
    return anyRemoval(entry)
        .filter(
            excuse ->
                excuse != Excuse.RETENTION_TIME
                    || !present.contains(entry)
                    || isBeforeFirstKept(entry)
                    || mayLeaveHole(entry));
  }

  /// The rule that may have removed a record since compaction first excused it. Unlike compaction,
  /// it still holds after a rewind that takes the later record back.
  private Optional<Excuse> removalSinceReplacement(Entry entry) {
    if (!entry.isReplaced()) {
      return Optional.empty();
    }
    return ruleInForce(entry, 0)
        .filter(
            excuse ->
                excuse != Excuse.RETENTION_TIME
                    || isBeforeFirstKept(entry)
                    || topic.mayExpireBeforeUpload(entry, contents.latestMs));
  }

  private boolean isBeforeFirstKept(Entry entry) {
    return entry.offset < firstKept.computeIfAbsent(entry.partition, this::findFirstKept);
  }

  private long findFirstKept(int partition) {
    return present.stream()
        .filter(each -> each.partition == partition && !each.isTombstone && !each.isAborted)
        .filter(each -> topic.loss(each).isEmpty() && anyRemoval(each).isEmpty())
        .mapToLong(each -> each.offset)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private Optional<Excuse> anyRemoval(Entry entry) {
    return ownRemoval(entry, 0)
        .or(
            () ->
                replacement(entry, each -> ownRemoval(each, entry.knownOffset() + 1).isPresent()));
  }

  /// @param minOffset the lowest offset that the record may have, if its offset is unknown
  private Optional<Excuse> ownRemoval(Entry entry, long minOffset) {
    return Optional.ofNullable(entry.excuse).or(() -> ruleInForce(entry, minOffset));
  }

  private Optional<Excuse> ruleInForce(Entry entry, long minOffset) {
    if (entry.partition >= contents.ends.size()) {
      return Optional.empty();
    }
    return isExpiredTombstone(entry)
        ? Optional.of(Excuse.EXPIRED_TOMBSTONE)
        : topic.expiry(entry, minOffset, contents.latestMs);
  }

  private boolean isExpiredTombstone(Entry entry) {
    long ageMs = (ledger.nanos() - entry.sentNanos) / 1_000_000 + contents.skewMs;
    return entry.isTombstone && topic.mayDropTombstones(ageMs);
  }

  private boolean hasPresentSuccessor(Entry entry) {
    Entry last = newest.get(slot(entry));
    return last != null && last.offset > entry.knownOffset();
  }

  /// Whether a record may be gone while earlier ones of its partition are there.
  boolean mayLeaveHole(Entry entry) {
    return entry.mayLeaveHole
        || isExpiredTombstone(entry)
        || topic.mayExpireBeforeUpload(entry, contents.latestMs)
        || replacement(entry, each -> each.mayLeaveHole || isExpiredTombstone(each)).isPresent();
  }

  /// @param mayBeRemoved whether a rule may have removed a later record of the same key
  private Optional<Excuse> replacement(Entry entry, Predicate<Entry> mayBeRemoved) {
    if (!topic.mayReplace(entry)) {
      return Optional.empty();
    }
    if (hasPresentSuccessor(entry)) {
      return Optional.of(Excuse.COMPACTION);
    }
    return topic
            .successors(entry)
            .anyMatch(
                each ->
                    mayBeRemoved.test(each)
                        || topic.loss(each, entry.knownOffset() + 1).isPresent())
        ? Optional.of(Excuse.REMOVED_SUCCESSOR)
        : Optional.empty();
  }
}
