package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.OffsetRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Judges consumer groups. A group has only offsets that it has committed, is never ahead of what
/// it has processed, and keeps its offsets.
public final class GroupAudit {
  public static final String TOPIC = "__consumer_offsets";
  private static final String NAME = "group";

  private final Ledger ledger;

  /// When each group has first processed each record, by the record's id.
  private final Map<String, Map<Integer, Long>> processed = new TreeMap<>();

  /// The offsets at each audit, by its time.
  private final TreeMap<Long, Map<Position, Long>> audited = new TreeMap<>();

  /// The records that were processed since the last audit.
  private final Set<Integer> unchecked = new TreeSet<>();

  private final List<Commit> commits = new ArrayList<>();
  private RestoreNotes notes = RestoreNotes.NONE;

  /// The notes of all restores so far. An offset that one has written may stay for good.
  private final List<RestoreNotes> restores = new ArrayList<>();

  /// The part of the coordinator's log that was written since the last audit or restore.
  private Span recent = Span.open(0, 0);

  /// The groups whose offsets may have been written after the time of the last rewind.
  private final Set<String> lateGroups = new TreeSet<>();

  private long rewoundNanos;

  /// Compaction may have removed the commits below this offset of the coordinator's log.
  private long sealedEnd;

  /// What was committed between the last rewind's time and the audit before it.
  private List<Floor> floorsAtRewind = List.of();

  /// The offset of the last acknowledged commit, or of one that may have overtaken it.
  private record Floor(Commit last, long offset) {}

  public record Position(String group, Uuid topicId, int partition) {}

  /// An attempt to commit an offset.
  public static final class Commit {
    private final Position position;
    private final long offset;
    private Span span;
    private long acknowledgedNanos = Entry.NEVER;

    private Commit(Position position, long offset, Span span) {
      this.offset = offset;
      this.position = position;
      this.span = span;
    }
  }

  public GroupAudit(Ledger ledger) {
    this.ledger = ledger;
  }

  public void onProcessed(String group, StoredRecord<?, ?> record) {
    Entry entry = ledger.entry(Entry.idOf(record));
    if (entry.topic != null) {
      entry.topic.noteSeen(entry, record.offset());
    }
    onProcessed(group, entry.id);
  }

  public void onProcessed(String group, int id) {
    unchecked.add(id);
    processed.computeIfAbsent(group, _ -> new HashMap<>()).putIfAbsent(id, ledger.nanos());
  }

  /// Notes where the active segment of the coordinator's log begins.
  public void onSealed(long end) {
    sealedEnd = Math.max(sealedEnd, end);
  }

  public Commit onCommit(Position position, long offset, Span span) {
    commits.add(new Commit(position, offset, span));
    return commits.getLast();
  }

  /// Notes that the coordinator has accepted a commit.
  ///
  /// @param logEnd the end of the coordinator's log now
  public void onAcknowledged(Commit commit, long logEnd) {
    commit.span = commit.span.until(logEnd);
    commit.acknowledgedNanos = ledger.nanos();
  }

  /// Checks the committed offsets of all groups, while they have no members.
  ///
  /// @param next the offsets that the coordinator's log has not reached yet
  public void check(Map<Position, Long> offsets, Span next) {
    checkNoneAborted();
    offsets.forEach(this::checkProcessed);
    Map<Position, Long> before = audited.isEmpty() ? Map.of() : audited.lastEntry().getValue();
    // An undelete and a restore write the offsets of their topics again.
    Stream.concat(before.keySet().stream(), offsets.keySet().stream())
        .distinct()
        .filter(
            each -> ledger.topic(each.topicId).mayBeUndeleted || !notes.equals(RestoreNotes.NONE))
        .filter(each -> ledger.topic(each.topicId).bornNanos >= recent.nanos())
        .forEach(each -> commits.add(new Commit(each, -1, recent)));
    commits.stream()
        // The offsets of a span from before a restore are those of another log.
        .filter(
            each ->
                each.span.nanos() >= recent.nanos()
                    || (each.span.isOpen() && !ledger.mayBeLost(TOPIC, each.span)))
        .forEach(each -> each.span = each.span.until(next.from()));
    checkRecentCommits(offsets);
    before.forEach(
        (position, offset) ->
            checkKept(position, offset, offsets.getOrDefault(position, -1L), _ -> true));
    offsets.forEach(this::checkOrigin);
    audited.put(ledger.nanos(), withDeleted(offsets, before, next));
    notes = RestoreNotes.NONE;
    recent = next;
  }

  /// Adds the offsets of deleted topics, which clients do not see until an undelete. The notes of a
  /// restore, which may have reset them, do not last that long.
  private Map<Position, Long> withDeleted(
      Map<Position, Long> offsets, Map<Position, Long> before, Span next) {
    Map<Position, Long> all = new LinkedHashMap<>(offsets);
    before.forEach(
        (position, offset) -> {
          if (ledger.topic(position.topicId).deletedNanos != Entry.NEVER
              && notes.equals(RestoreNotes.NONE)) {
            all.putIfAbsent(position, offset);
            // The deletion writes the offset again.
            commits.add(new Commit(position, -1, recent.until(next.from())));
          }
        });
    return all;
  }

  /// Runs at an audit, because a loss may be reported after the delivery that it explains.
  private void checkNoneAborted() {
    for (int id : unchecked) {
      Entry entry = ledger.entry(id);
      if (entry.topic != null) {
        ledger.checkNotAborted(NAME, entry.topic, entry, "a group has processed it");
      }
    }
    unchecked.clear();
  }

  /// Like [#check], after a restart without members. It must change no offset at all.
  public void checkRestart(Map<Position, Long> before, Map<Position, Long> after, Span next) {
    Stream.concat(before.keySet().stream(), after.keySet().stream())
        .forEach(
            each ->
                Checks.require(
                    Objects.equals(before.get(each), after.get(each))
                        || mayHaveLostLastCommit(each, _ -> true),
                    () ->
                        "a restart has changed %s from %s to %s"
                            .formatted(each, before.get(each), after.get(each))));
    check(after, next);
  }

  /// Checks the offset that a group has in a mirror, after [#check]. A failover must skip no
  /// record.
  public void checkCopied(Position position, long offset) {
    checkProcessed(position, offset);
    LongStream seen = audited.values().stream().mapToLong(each -> each.getOrDefault(position, -1L));
    Checks.require(
        LongStream.concat(sentOffsets(position), seen).anyMatch(each -> each >= offset),
        () ->
            "%s is at offset %d in the mirror, which it has never reached"
                .formatted(position, offset));
  }

  /// The offsets that a group has tried to commit. A commit has only the name of its topic, so it
  /// may arrive at any topic that has had that name.
  private LongStream sentOffsets(Position position) {
    Set<Uuid> topicIds = new TreeSet<>(List.of(Uuid.ZERO, position.topicId));
    namesakes(ledger.topic(position.topicId)).forEach(each -> topicIds.add(each.id));
    return commits.stream()
        .filter(each -> each.position.group.equals(position.group))
        .filter(each -> each.position.partition == position.partition)
        .filter(each -> topicIds.contains(each.position.topicId))
        .mapToLong(each -> each.offset);
  }

  /// An undelete and old disks bring earlier commits back. Only a restore makes new offsets.
  private void checkOrigin(Position position, long offset) {
    Checks.require(
        sentOffsets(position).anyMatch(each -> each == offset)
            || mayBeFromRestore(position, offset),
        () -> "%s is at offset %d, which was never committed".formatted(position, offset));
  }

  /// A restore moves a group back to the end of the restored log, or resets it to the start.
  private boolean mayBeFromRestore(Position position, long offset) {
    boolean mayBeBeyond = sentOffsets(position).anyMatch(each -> each > offset);
    for (RestoreNotes restore : restores) {
      OffsetRange range = restore.restored().of(position.topicId, position.partition);
      // Retention may have moved the start before the range was noted.
      boolean isStart =
          restore.isReset(position.group, ledger.topic(position.topicId)) && offset <= range.from();
      if (isStart || (mayBeBeyond && offset == range.to())) {
        return true;
      }
    }
    return false;
  }

  private void checkRecentCommits(Map<Position, Long> offsets) {
    for (Floor floor : floorsSince(recent.nanos())) {
      // A commit names its topic, so it may have been for one that was deleted in this period.
      TopicLedger topic = ledger.topic(floor.last.position.topicId);
      if (topic.bornNanos < recent.nanos() || hasOneLife(topic)) {
        checkFloor(floor, offsets);
      }
    }
    floorsAtRewind.stream()
        .filter(floor -> hasOneLife(ledger.topic(floor.last.position.topicId)))
        .forEach(floor -> checkFloor(floor, offsets));
    floorsAtRewind = List.of();
  }

  private boolean hasOneLife(TopicLedger topic) {
    return !topic.mayBeUndeleted && namesakes(topic).findAny().isEmpty();
  }

  private void checkFloor(Floor floor, Map<Position, Long> offsets) {
    Position position = floor.last.position;
    checkKept(
        position,
        floor.offset,
        offsets.getOrDefault(position, -1L),
        each -> each.acknowledgedNanos >= floor.last.span.nanos());
  }

  private List<Floor> floorsSince(long nanos) {
    List<Commit> sent =
        commits.stream().filter(each -> each.span.nanos() >= nanos && each.offset >= 0).toList();
    Map<Position, Commit> last = new LinkedHashMap<>();
    sent.stream()
        .filter(each -> each.acknowledgedNanos != Entry.NEVER && !each.position.topicId.isZero())
        .forEach(each -> last.put(each.position, each));
    return last.values().stream()
        .map(
            commit ->
                new Floor(
                    commit,
                    sent.stream()
                        .filter(
                            each ->
                                each.position.equals(commit.position)
                                    && each.acknowledgedNanos >= commit.span.nanos())
                        .mapToLong(each -> each.offset)
                        .min()
                        .orElseThrow()))
        .toList();
  }

  private void checkProcessed(Position position, long offset) {
    TopicLedger topic = ledger.topic(position.topicId);
    Map<Integer, Long> own = processed.getOrDefault(position.group, Map.of());
    for (Entry entry : topic.due(position.partition, 0, offset)) {
      if (!own.containsKey(entry.id)) {
        ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                topic.knownExcuse(entry),
                () ->
                    "%s is at offset %d, but has not processed %s"
                        .formatted(position.group, offset, entry));
      }
    }
  }

  private Stream<TopicLedger> namesakes(TopicLedger topic) {
    return topic.names.stream()
        .flatMap(name -> ledger.named(name).stream())
        .filter(each -> each != topic);
  }

  /// @param matters the commits whose loss could have set the group back
  private void checkKept(Position position, long before, long now, Predicate<Commit> matters) {
    TopicLedger topic = ledger.topic(position.topicId);
    if (topic.deletedNanos != Entry.NEVER) {
      return;
    }
    for (Entry entry : topic.due(position.partition, now, before)) {
      // The group reads a record again that is still there, even if a rule may remove it.
      Optional<Excuse> absence = entry.wasPresent ? topic.loss(entry) : topic.knownExcuse(entry);
      ledger
          .excuses()
          .require(
              NAME,
              entry.id,
              absence.or(() -> setback(position, entry.offset, matters)),
              () ->
                  "%s has gone back from offset %d to %d of %s-%d"
                      .formatted(position.group, before, now, topic, position.partition));
    }
  }

  private Optional<Excuse> setback(Position position, long offset, Predicate<Commit> matters) {
    TopicLedger topic = ledger.topic(position.topicId);
    // Only a later record lets compaction remove an offset. A deletion writes such records too.
    if (notes.isReset(position.group, topic)
        && (lateGroups.contains(position.group) || topic.mayBeDeleted)) {
      return Optional.of(Excuse.RESET_BY_RESTORE);
    }
    return offset >= intactOffset(position) && mayHaveLostLastCommit(position, matters)
        ? Optional.of(Excuse.LOST_COMMIT)
        : Optional.empty();
  }

  /// The offset below which no loss sets a group back: the lowest that was sent with or after the
  /// last commit that is neither lost nor compacted. -1 if there is no such commit.
  private long intactOffset(Position position) {
    TopicLedger topic = ledger.topic(position.topicId);
    List<Commit> own = commits.stream().filter(each -> each.position.equals(position)).toList();
    OptionalLong intactNanos =
        own.stream()
            .filter(each -> each.acknowledgedNanos != Entry.NEVER)
            .filter(each -> each.span.nanos() >= rewoundNanos && each.span.from() >= sealedEnd)
            .filter(each -> !ledger.mayBeLost(TOPIC, each.span))
            .mapToLong(each -> each.span.nanos())
            .max();
    if (intactNanos.isEmpty() || topic.mayBeDeleted || namesakes(topic).findAny().isPresent()) {
      return -1;
    }
    return own.stream()
        .filter(each -> each.acknowledgedNanos >= intactNanos.getAsLong())
        .mapToLong(each -> each.offset)
        .min()
        .orElseThrow();
  }

  /// Also counts a commit that was the last one at the last audit: the group may have started again
  /// before it since.
  private boolean mayHaveLostLastCommit(Position position, Predicate<Commit> matters) {
    long auditNanos = audited.isEmpty() ? 0 : audited.lastKey();
    List<Commit> own = commits.stream().filter(each -> each.position.equals(position)).toList();
    long from =
        own.stream()
            .filter(each -> each.acknowledgedNanos <= auditNanos)
            .mapToLong(each -> each.span.nanos())
            .max()
            .orElse(0);
    return own.stream()
        .filter(matters)
        .anyMatch(each -> each.span.nanos() >= from && ledger.mayBeLost(TOPIC, each.span));
  }

  /// The results of later work are lost with the cluster.
  public void onRewind(Rewind rewind) {
    checkNoneAborted();
    processed.values().forEach(own -> own.values().removeIf(nanos -> nanos > rewind.latestNanos()));
    audited.tailMap(rewind.nanos()).clear();
    commits.stream()
        .filter(each -> each.acknowledgedNanos >= rewind.nanos())
        .forEach(each -> each.acknowledgedNanos = Entry.NEVER);
    lateGroups.clear();
    // A commit without a response has arrived by the next audit, as have those of a restore.
    long settledNanos = audited.isEmpty() ? 0 : audited.lastKey();
    commits.stream()
        .filter(
            each ->
                rewoundNanos > settledNanos
                    || (each.acknowledgedNanos == Entry.NEVER && each.span.nanos() >= settledNanos))
        .forEach(each -> lateGroups.add(each.position.group));
    floorsAtRewind = floorsSince(Math.max(settledNanos, rewoundNanos));
    notes = rewind.notes();
    if (rewind.isRestore()) {
      restores.add(notes);
    }
    rewoundNanos = ledger.nanos();
    sealedEnd = 0;
    recent = Span.open(ledger.nanos(), 0);
  }
}
