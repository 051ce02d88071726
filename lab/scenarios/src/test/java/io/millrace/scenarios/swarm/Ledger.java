package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.client.record.Receipt;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The oracle's memory: every record that was sent, and every topic that the metadata have shown.
/// [TopicAudit] judges what a cluster serves by it.
final class Ledger {
  private final LongSupplier nanos;
  private final List<Entry> entries = new ArrayList<>();
  private final SortedMap<Uuid, TopicLedger> topics = new TreeMap<>();
  private ClusterImage watched = ClusterImage.EMPTY;
  private boolean isRewinding;

  Ledger(LongSupplier nanos) {
    this.nanos = nanos;
  }

  Collection<TopicLedger> topics() {
    return topics.values();
  }

  TopicLedger topic(Uuid id) {
    return Objects.requireNonNull(topics.get(id), () -> "no topic has had the id " + id);
  }

  /// The topics that have, or once had, a name.
  List<TopicLedger> named(String name) {
    return topics.values().stream().filter(each -> each.names.contains(name)).toList();
  }

  Entry entry(int id) {
    return entries.get(id);
  }

  int size() {
    return entries.size();
  }

  /// Adds a record that is about to be sent.
  ///
  /// @param key null for one of its own
  /// @param together the records of its transaction, which it joins
  Entry add(@Nullable String key, boolean isTombstone, long timestampMs, List<Entry> together) {
    int id = entries.size();
    Entry entry = new Entry(id, key == null ? "r" + id : key, isTombstone, timestampMs, together);
    entries.add(entry);
    together.add(entry);
    return entry;
  }

  /// Learns from a client's requests which topic a record goes to. Its name does not tell, since
  /// topics are deleted and created again.
  Tap tap() {
    return exchange -> {
      if (exchange.request() instanceof ProduceRequest request) {
        for (var topic : request.topicData()) {
          boolean isByName = topic.topicId().isZero();
          TopicLedger target = isByName ? latestNamed(topic.name()) : topic(topic.topicId());
          topic.partitionData().forEach(each -> noteSent(target, isByName, each));
        }
      }
    };
  }

  private TopicLedger latestNamed(String name) {
    return topics.values().stream()
        .filter(each -> each.names.contains(name))
        .max(
            Comparator.<TopicLedger>comparingLong(each -> each.deletedNanos)
                .thenComparing(each -> each.name.equals(name)))
        .orElseThrow();
  }

  private void noteSent(
      TopicLedger topic, boolean isByName, ProduceRequest.PartitionProduceData data) {
    ByteBuffer bytes = ((RecordData.Buffer) Objects.requireNonNull(data.records())).bytes();
    for (BatchCursor batch = RecordBatches.over(bytes); batch.next(); ) {
      try (RecordCursor record = batch.records(DecompressionLimit.UNLIMITED)) {
        while (record.next()) {
          Entry entry = entry(Entry.idOf(record));
          entry.isByName = isByName;
          if (entry.topic != topic) {
            entry.topic = topic;
            entry.partition = data.index();
            topic.entries.add(entry);
          }
        }
      }
    }
  }

  /// Notes the acknowledgement of a record, or of its transaction.
  void acknowledge(Entry entry, Receipt receipt) {
    TopicLedger topic = Objects.requireNonNull(entry.topic);
    // A leader that does not know of the deletion yet acknowledges records that no topic keeps.
    boolean isCertain =
        !entry.isByName || named(topic.name).stream().noneMatch(each -> each.mayBeDeleted);
    if (topic.deletedNanos == Entry.NEVER && isCertain) {
      topic.place(entry, receipt.partition(), receipt.offset());
      entry.dueNanos = nanos.getAsLong();
    }
  }

  /// Notes that the transactions of these records have their markers by now.
  void noteMarkers(Collection<Entry> ended) {
    ended.forEach(each -> each.firstIdAfterMarker = Math.min(each.firstIdAfterMarker, size()));
  }

  /// Follows the metadata. Called after every step.
  @SuppressWarnings("ReferenceEquality")
  void watch(Site site) {
    ClusterImage image = site.image();
    if (image == watched || image.offset() < 0 || isRewinding) {
      return;
    }
    watched = image;
    for (TopicLedger topic : topics.values()) {
      if (topic.deletedNanos == Entry.NEVER && image.topic(topic.id).isEmpty()) {
        World.require(topic.mayBeDeleted, () -> "topic " + topic + " has vanished");
        topic.deletedNanos = nanos.getAsLong();
      }
      topic.mayBePurged |= !image.topics().isKept(topic.id);
    }
    applySettings(site);
  }

  /// Notes the settings that are in force now.
  void applySettings(Site site) {
    ClusterImage image = site.image();
    for (Topic each : image.topics().all()) {
      if (TopicKind.of(each.name()).isPresent()) {
        boolean isNew = !topics.containsKey(each.id());
        TopicLedger topic =
            topics.computeIfAbsent(each.id(), id -> new TopicLedger(id, each.name()));
        if (isNew || topic.deletedNanos != Entry.NEVER) {
          topic.bornNanos = nanos.getAsLong();
          topic.deletedNanos = Entry.NEVER;
        }
        topic.name = each.name();
        topic.names.add(each.name());
        site.configs(image, each.name())
            .forEach(config -> topic.apply(config, each, image.archive()));
      }
    }
  }

  /// Excuses the records that compaction may have replaced after a time. A restore to that time has
  /// neither them nor their successors.
  void excuseSuperseded(long horizonNanos) {
    for (TopicLedger topic : topics.values()) {
      Set<String> laterKeys = new HashSet<>();
      topic.entries.stream()
          .filter(each -> each.dueNanos >= horizonNanos)
          .forEach(each -> laterKeys.add(each.key));
      topic.entries.forEach(each -> each.isExcused |= laterKeys.contains(each.key));
    }
  }

  /// Stops following the metadata until [#rewind].
  void suspend() {
    isRewinding = true;
  }

  /// Releases the cluster from what it has promised after the time of a rewind.
  void rewind(Rewind rewind, Site site) {
    long now = nanos.getAsLong();
    for (Entry entry : entries) {
      boolean isKept = entry.dueNanos < rewind.nanos();
      entry.isAbandoned |= !isKept && !rewind.isRestore();
      entry.dueNanos = isKept ? now : Entry.NEVER;
    }
    for (TopicLedger topic : topics.values()) {
      topic
          .partitions()
          .forEach(each -> each.trims.removeIf(trim -> trim.nanos() >= rewind.nanos()));
      topic.deletedNanos = Math.min(topic.deletedNanos, now);
      site.image()
          .topic(topic.id)
          .ifPresent(restored -> topic.abandonFrom(restored.partitionCount()));
      topic.mayBePurged = !site.image().topics().isKept(topic.id);
      topic.mayBeDeleted |= topic.mayBePurged;
    }
    isRewinding = false;
    watch(site);
  }
}
