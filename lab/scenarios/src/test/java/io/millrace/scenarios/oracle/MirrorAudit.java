package io.millrace.scenarios.oracle;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.client.record.StoredRecord;
import io.millrace.mirror.copy.HaltException;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Judges a mirror's copy of a topic. It has every record of the source at the same offset, and no
/// aborted one.
public final class MirrorAudit {
  private static final String NAME = "mirror";
  private static final Pattern RANGE =
      Pattern.compile(
          "the source (?:no longer has|has deleted) offsets (?<first>\\d+) to (?<last>\\d+) of \\S+-(?<partition>\\d+),");
  private static final Pattern OPEN =
      Pattern.compile("-(\\d+) that is open here from offset (\\d+)");

  /// The copy follows a change of settings some seconds late, so it may lack more than its source.
  private final Map<Entry, Excuse> removed = new HashMap<>();

  /// The ids of the tombstones that the source has sent to the mirror, by their offsets.
  private final Map<Source, NavigableMap<Long, Integer>> fetched = new HashMap<>();

  private record Source(Uuid topicId, int partition) {}

  /// Reads the responses that the mirror gets from its source.
  public Tap tap() {
    return exchange -> {
      if (exchange.request() instanceof FetchRequest request) {
        for (var topic : request.topics()) {
          topic
              .partitions()
              .forEach(each -> noteAsked(topic.topicId(), each.partition(), each.fetchOffset()));
        }
        exchange.onAnswer(
            FetchResponse.class,
            response ->
                response
                    .responses()
                    .forEach(
                        topic ->
                            topic
                                .partitions()
                                .forEach(each -> noteTombstones(topic.topicId(), each))));
      }
    };
  }

  private void noteTombstones(Uuid topicId, FetchResponse.PartitionData data) {
    if (data.records() instanceof RecordData.Buffer(ByteBuffer bytes)) {
      for (BatchCursor batch = RecordBatches.over(bytes); batch.next(); ) {
        try (RecordCursor record = batch.records(DecompressionLimit.UNLIMITED)) {
          while (record.next()) {
            if (!record.hasValue() && Entry.hasId(record)) {
              noteFetched(topicId, data.partitionIndex(), record.offset(), Entry.idOf(record));
            }
          }
        } catch (InvalidBatchException _) {
          // The mirror refuses a damaged batch too.
          return;
        }
      }
    }
  }

  void noteFetched(Uuid topicId, int partition, long offset, int tombstoneId) {
    fetchedFrom(topicId, partition).put(offset, tombstoneId);
  }

  /// A mirror that asks for an offset again has not kept it. For example, it only compares the
  /// first response after an outage with its own log.
  void noteAsked(Uuid topicId, int partition, long offset) {
    fetchedFrom(topicId, partition).tailMap(offset).clear();
  }

  private NavigableMap<Long, Integer> fetchedFrom(Uuid topicId, int partition) {
    return fetched.computeIfAbsent(new Source(topicId, partition), _ -> new TreeMap<>());
  }

  /// Checks a copy that has halted, before its operator cuts it. The history of its topic must have
  /// a cause for the halt, and the copy must be complete as far as it has come.
  ///
  /// @param stableEnds the last stable offsets of the copy by partition, from before it was read
  public void checkHalted(
      TopicAudit source,
      String reason,
      List<StoredRecord<String, String>> copy,
      Map<Integer, Long> stableEnds) {
    Set<Entry> copied = checkRecords(source, copy);
    Checks.require(
        hasCause(source, reason, copied),
        () -> "the mirror has halted %s without a cause: %s".formatted(source.topic, reason));
    Map<Integer, Long> ends = new HashMap<>(stableEnds);
    Matcher range = RANGE.matcher(reason);
    if (range.lookingAt()) {
      // From there on, the source may have other records than the copy.
      ends.computeIfPresent(
          Integer.valueOf(range.group("partition")),
          (_, end) -> Math.min(end, Long.parseLong(range.group("first"))));
    }
    source.present.stream()
        .filter(each -> each.offset < ends.getOrDefault(each.partition, 0L))
        .forEach(each -> checkCopied(source, each, copied));
  }

  private static boolean hasCause(TopicAudit source, String reason, Set<Entry> copied) {
    TopicLedger topic = source.topic;
    boolean hasTransactions = topic.entries.stream().anyMatch(each -> each.isTransactional);
    Matcher range = RANGE.matcher(reason);
    Matcher open = OPEN.matcher(reason);
    if (reason.startsWith("the source has deleted it") || reason.startsWith("it was recreated")) {
      return topic.mayBeDeleted;
    } else if (range.lookingAt()) {
      int partition = Integer.parseInt(range.group("partition"));
      long first = Long.parseLong(range.group("first"));
      long last = Long.parseLong(range.group("last"));
      return reason.startsWith("the source has deleted offsets")
          ? hasTransactions && source.kept(partition, first, last).findAny().isEmpty()
          : topic.hasReportedLoss(partition, first, last)
              && source.kept(partition, first, last).noneMatch(copied::contains);
    } else if (HaltException.isMissedMarker(reason) && open.find()) {
      return hasTransactions
          && (topic.mayHaveCompacted()
              || hasLossInTransaction(
                  source, Integer.parseInt(open.group(1)), Long.parseLong(open.group(2))));
    }
    return reason.contains("longer than delete.retention.ms") && topic.mayHaveCompacted();
  }

  /// Whether a loss may hide the outcome of the transaction that begins at `first`. If the source
  /// has deleted its records, any later gap may have been its marker, for all the mirror can tell.
  private static boolean hasLossInTransaction(TopicAudit source, int partition, long first) {
    long end =
        source
            .kept(partition, first, first)
            .mapToLong(each -> source.topic.markerSpan(each).to())
            .findAny()
            .orElse(Long.MAX_VALUE);
    return source.topic.hasReportedLoss(partition, first, end - 1);
  }

  /// Checks the records of a copy by themselves. Returns those that are at their offsets.
  private static Set<Entry> checkRecords(
      TopicAudit source, List<StoredRecord<String, String>> copy) {
    Excuses excuses = source.ledger.excuses();
    Set<Entry> copied = new HashSet<>();
    for (StoredRecord<String, String> record : copy) {
      Entry entry = source.ledger.entry(Entry.idOf(record));
      Checks.require(
          entry.matches(record),
          () -> "the mirror's %s is not what was sent as %s".formatted(record, entry));
      source.topic.noteSeen(entry, record.offset());
      source.ledger.checkNotAborted(NAME, source.topic, entry, "is in the mirror");
      source.checkCommitted(NAME, entry);
      if (record.partition() == entry.partition && record.offset() == entry.offset) {
        Checks.require(copied.add(entry), () -> "the mirror has " + entry + " twice");
      } else if (entry.offset >= 0) {
        excuses.require(
            NAME,
            entry.id,
            source.topic.retry(entry, record.offset()),
            () -> "the mirror has %s at %s".formatted(entry, record.place()));
      }
    }
    return copied;
  }

  /// Checks a copy that has caught up.
  public void check(TopicAudit source, List<StoredRecord<String, String>> copy) {
    Set<Entry> copied = checkRecords(source, copy);
    source.present.forEach(each -> checkCopied(source, each, copied));
    checkDeletedKeys(source, copied);
  }

  private void checkCopied(TopicAudit source, Entry entry, Set<Entry> copied) {
    source.removal(entry).ifPresent(excuse -> removed.putIfAbsent(entry, excuse));
    if (!copied.contains(entry)) {
      source
          .ledger
          .excuses()
          .require(
              NAME,
              entry.id,
              source.topic.loss(entry).or(() -> Optional.ofNullable(removed.get(entry))),
              () -> "the mirror lacks " + entry);
    }
  }

  /// A tombstone may expire in the copy, but only after the values before it.
  private void checkDeletedKeys(TopicAudit source, Set<Entry> copied) {
    Map<String, Entry> newest = new HashMap<>();
    copied.forEach(
        each ->
            newest.merge(
                TopicAudit.slot(each),
                each,
                (one, other) -> one.offset > other.offset ? one : other));
    for (Entry entry : source.topic.entries) {
      Entry last = newest.get(TopicAudit.slot(entry));
      if (last != null
          && !last.isTombstone
          && last.offset < entry.offset
          && entry.topic == source.topic
          && entry.dueNanos != Entry.NEVER
          && entry.isTombstone) {
        source
            .ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                source.topic.loss(entry).or(() -> missed(source, entry)),
                () -> "%s was erased by %s, but the mirror has kept it".formatted(last, entry));
      }
    }
  }

  private Optional<Excuse> missed(TopicAudit source, Entry tombstone) {
    return source
        .removal(tombstone)
        .filter(_ -> fetched.values().stream().noneMatch(ids -> ids.containsValue(tombstone.id)))
        .map(_ -> Excuse.MISSED_TOMBSTONE);
  }
}
