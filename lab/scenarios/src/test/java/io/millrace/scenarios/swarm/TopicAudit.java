package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Judges the committed records of one topic, as a cluster serves them:
///
/// - An acknowledged record is there, unless a documented rule has removed it, or the product has
///   reported its loss, or that of its transaction's marker.
/// - An aborted or trimmed record is not, and no value outlives a later one or its tombstone.
/// - Records are unchanged, in order, and at the offsets that were acknowledged.
///
/// Each instance is used once.
final class TopicAudit {

  private final TopicLedger topic;
  private final Contents contents;
  private final Set<Entry> present = new LinkedHashSet<>();

  /// The last present record of each key in each partition.
  private final Map<String, Entry> newest = new HashMap<>();

  /// What a cluster serves of a topic.
  ///
  /// @param ends the end offsets, by partition
  /// @param latestMs the latest time that any node has seen
  record Contents(
      Uuid topicId, List<StoredRecord<String, String>> records, List<Long> ends, long latestMs) {
    /// Reads a topic, once all its transactions have ended.
    static Contents of(World world, Site site, String name) {
      return world.ask(
          site,
          "read " + name,
          client ->
              read(
                  client, name, world.wallMs() + Math.max(site.aheadMs(), world.site().aheadMs())));
    }

    private static Contents read(Client client, String name, long nowMs) {
      TopicView view = client.describe(name);
      List<TopicPartition> partitions =
          IntStream.range(0, view.partitions().size()).mapToObj(view::named).toList();
      Map<TopicPartition, Long> ends = new Offsets(Machinery.of(client), false).end(partitions);
      if (!ends.equals(client.offsets().stable(partitions))) {
        throw new ClientException.TimedOut("a transaction is open in " + name, false, null);
      }
      Map<TopicPartition, Long> starts = client.offsets().start(partitions);
      long began = Machinery.of(client).host().clock().wallMs();
      List<StoredRecord<String, String>> records = new ArrayList<>();
      client.topic(name).read().untilEnd().forEach(records::add);
      if (!starts.equals(client.offsets().start(partitions))) {
        throw new ClientException.TimedOut(
            "retention has overtaken the reader of " + name, false, null);
      }
      long tookMs = Machinery.of(client).host().clock().wallMs() - began;
      return new Contents(
          view.id(), records, partitions.stream().map(ends::get).toList(), nowMs + tookMs + 1_000);
    }
  }

  /// Checks the records by themselves.
  TopicAudit(Ledger ledger, Contents contents) {

    this.topic = ledger.topic(contents.topicId);
    this.contents = contents;
    for (StoredRecord<String, String> record : contents.records) {
      Entry entry = ledger.entry(Entry.idOf(record));
      if (entry.isByName && entry.offset < 0 && entry.topic != topic) {
        entry.topic = topic;
        topic.entries.add(entry);
      }
      World.require(
          entry.topic == topic
              && entry.key.equals(record.key())
              && Objects.equals(entry.value(), record.value()),
          () -> "%s is not what was sent as %s".formatted(record, entry));
      World.require(present.add(entry), () -> entry + " is there twice");
      topic.place(entry, record.partition(), record.offset());
      // Without its marker, an aborted transaction cannot be told from a committed one.
      World.require(
          !entry.isAborted || !topic.partition(entry.partition).reported.isEmpty(),
          () -> entry + " was aborted, but can be read");
      newest.put(slot(entry), entry);
    }
  }

  Set<Entry> present() {
    return present;
  }

  private static String slot(Entry entry) {
    return entry.partition + " " + entry.key;
  }

  /// Checks what the cluster had promised before a time. Returns the records that are gone for a
  /// good reason, or may be on some replica.
  List<Entry> check(long horizonNanos) {
    List<Entry> gone = new ArrayList<>();
    for (Entry entry : topic.entries) {
      if (present.contains(entry)) {
        checkNotTrimmed(entry, horizonNanos);
        boolean isReplaced = entry.isTombstone || newest.get(slot(entry)) != entry;
        if (mayHaveExpired(entry) || (topic.mayCompact() && isReplaced)) {
          gone.add(entry);
        }
      } else if (entry.dueNanos < horizonNanos && entry.topic == topic) {
        checkMissing(entry);
        gone.add(entry);
      }
    }
    return gone;
  }

  private void checkNotTrimmed(Entry entry, long horizonNanos) {
    for (TopicLedger.Trim trim : topic.partition(entry.partition).trims) {
      World.require(
          entry.offset >= trim.offset() || trim.nanos() >= horizonNanos,
          () ->
              "%s was erased by a trim at %.3f, but can be read"
                  .formatted(entry, trim.nanos() / 1e9));
    }
  }

  private void checkMissing(Entry entry) {
    if (isLossReported(entry)) {
      return;
    }
    Entry last = newest.get(slot(entry));
    World.require(
        last == null || entry.offset < 0 || last.offset > entry.offset || isExpiredJob(entry),
        () -> "%s was erased by %s, but has returned without it".formatted(last, entry));
    World.require(
        entry.isExcused
            || mayHaveExpired(entry)
            || (topic.mayCompact() && mayBeCompacted(entry, last)),
        () ->
            "%s is lost, and nothing has reported that. The partitions end at %s. Its key has %s"
                .formatted(
                    entry,
                    contents.ends,
                    topic.entries.stream()
                        .filter(each -> slot(each).equals(slot(entry)))
                        .toList()));
  }

  /// A transaction whose marker is lost counts as aborted in that partition.
  private boolean isLossReported(Entry entry) {
    return topic.isReportedLost(entry) || topic.mayHaveLostMarker(entry);
  }

  /// A job replaces no other. Retention may remove it from disk while the store has older ones.
  private boolean isExpiredJob(Entry entry) {
    return TopicKind.of(topic.name).orElseThrow() == TopicKind.JOBS
        && (entry.isExcused || mayHaveExpired(entry));
  }

  private boolean mayHaveExpired(Entry entry) {
    return entry.partition >= contents.ends.size()
        ? false
        : topic.mayHaveExpired(entry, contents.ends.get(entry.partition), contents.latestMs);
  }

  private boolean mayBeCompacted(Entry entry, @Nullable Entry last) {
    return entry.isTombstone
        || last != null
        || topic.entries.stream()
            .anyMatch(
                later ->
                    later != entry
                        && !later.isAborted
                        && slot(later).equals(slot(entry))
                        && (later.offset < 0 || entry.offset < 0 || later.offset > entry.offset)
                        && (later.isTombstone
                            || later.isExcused
                            || isLossReported(later)
                            || mayHaveExpired(later)));
  }
}
