package io.millrace.scenarios.oracle;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.client.record.Receipt;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The oracle's memory: every record that was sent, and every topic that the metadata have shown.
/// [TopicAudit] judges what a cluster serves by it.
public final class Ledger {
  private final LongSupplier nanos;
  private final List<Entry> entries = new ArrayList<>();
  private final SortedMap<Uuid, TopicLedger> topics = new TreeMap<>();

  /// The stored id for each alias that a renamed topic has had.
  private final Map<Uuid, Uuid> storedIds = new HashMap<>();

  /// The settings that a topic without any of its own has had, by the values that were given.
  private final Map<Map<String, String>, Config> defaults = new LinkedHashMap<>();

  /// The settings with which operators have tried to create each name.
  private final Map<String, Set<Map<String, String>>> creations = new HashMap<>();

  private final Set<String> transactedNames = new TreeSet<>();
  private final Excuses excuses = new Excuses();

  /// The reported losses of topics whose records are not in the ledger.
  private final List<Loss> otherLosses = new ArrayList<>();

  private record TieredReplica(RemoteLog remote, long start) {}

  /// As last seen, because reading a topic's settings at every step is slow.
  private final IdentityHashMap<PartitionLog, TieredReplica> tieredReplicas =
      new IdentityHashMap<>();

  private ClusterImage watched = ClusterImage.EMPTY;
  private boolean isRewinding;
  private int firstIdAfterRewind;

  public Ledger(LongSupplier nanos) {
    this.nanos = nanos;
  }

  long nanos() {
    return nanos.getAsLong();
  }

  public Excuses excuses() {
    return excuses;
  }

  /// Takes a report for the topic that has its name now, or else for those that had it.
  public void report(Loss loss) {
    String name = loss.partition().topic();
    List<TopicLedger> live =
        named(name).stream()
            .filter(each -> each.name.equals(name) && each.deletedNanos == Entry.NEVER)
            .toList();
    (live.isEmpty() ? named(name) : live).forEach(topic -> topic.report(loss));
    if (TopicKind.of(name).isEmpty()) {
      otherLosses.add(loss);
    }
  }

  /// The offsets of a span that are reported as lost, in a topic of one partition that brokers
  /// write.
  LongStream lostOffsets(String topic, Span span) {
    return otherLosses.stream()
        .filter(each -> each.partition().topic().equals(topic) && !each.isOnlyOfTransactions())
        .flatMapToLong(each -> each.within(span));
  }

  boolean mayBeLost(String topic, Span span) {
    return lostOffsets(topic, span).findAny().isPresent();
  }

  /// Returns the ledger of a topic, which may be new.
  TopicLedger open(Uuid id, String name) {
    TopicLedger topic = topics.computeIfAbsent(id, _ -> new TopicLedger(id, name, transactedNames));
    topic.name = name;
    topic.names.add(name);
    return topic;
  }

  public void noteAskedToCreate(String name, Map<String, String> settings) {
    creations.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(new TreeMap<>(settings));
  }

  /// Notes that a transaction tries to send a record to the topic of this name.
  public void noteTransactional(Entry entry, String topic) {
    entry.isTransactional = true;
    transactedNames.add(topic);
  }

  public Collection<TopicLedger> topics() {
    return topics.values();
  }

  public TopicLedger topic(Uuid id) {
    return Objects.requireNonNull(
        topics.get(storedIds.getOrDefault(id, id)), () -> "no topic has had the id " + id);
  }

  /// The topics that have, or once had, a name.
  public List<TopicLedger> named(String name) {
    return topics.values().stream().filter(each -> each.names.contains(name)).toList();
  }

  public Entry entry(int id) {
    return entries.get(id);
  }

  public int size() {
    return entries.size();
  }

  /// Adds a record that is about to be sent.
  ///
  /// @param key null for one of its own
  /// @param together the records of its transaction, which it joins
  public Entry add(
      @Nullable String key, boolean isTombstone, long timestampMs, List<Entry> together) {
    int id = entries.size();
    Entry entry =
        new Entry(id, key == null ? "r" + id : key, isTombstone, timestampMs, nanos(), together);
    entries.add(entry);
    together.add(entry);
    return entry;
  }

  /// Learns from a client's requests which topic a record goes to. Its name does not tell, since
  /// topics are deleted and created again.
  public Tap tap() {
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
          entry.bytes =
              Math.ceilDiv(
                  batch.sizeInBytes() + (batch.isTransactional() ? TopicLedger.MARKER_BYTES : 0),
                  batch.recordCount());
          if (entry.topic != topic) {
            entry.topic = topic;
            entry.seenOffset = -1;
            entry.partition = data.index();
            topic.entries.add(entry);
          }
        }
      }
    }
  }

  /// Notes the acknowledgement of a record, or of its transaction.
  public void acknowledge(Entry entry, Receipt receipt) {
    locate(entry, receipt);
    // A transaction that was open at a deletion ends in that topic too, once it is undeleted.
    if (isInItsTopic(entry) || (entry.isTransactional && entry.offset >= 0)) {
      entry.dueNanos = nanos();
    }
  }

  /// The same for a record that must follow those which its client has sent to that name before.
  public void acknowledge(Entry entry, Receipt receipt, Object client) {
    entry.sender = List.of(client, receipt.topic());
    acknowledge(entry, receipt);
  }

  /// Notes the offset of a record, whose transaction may still be aborted. The receipt for an old
  /// duplicate has none.
  public void locate(Entry entry, Receipt receipt) {
    if (receipt.offset() >= 0 && isInItsTopic(entry)) {
      Objects.requireNonNull(entry.topic).place(entry, receipt.partition(), receipt.offset());
    }
  }

  /// A leader that does not know of a deletion yet acknowledges records that no topic keeps.
  private boolean isInItsTopic(Entry entry) {
    TopicLedger topic = Objects.requireNonNull(entry.topic);
    return topic.deletedNanos == Entry.NEVER
        && (!entry.isByName || named(topic.name).stream().noneMatch(each -> each.isNameInDoubt));
  }

  /// Judges all topics of a cluster.
  public void settle(List<TopicAudit> audits) {
    audits.forEach(TopicAudit::takePromises);
    audits.forEach(TopicAudit::settle);
  }

  /// Called after all audits. From now on only the present settings excuse a record.
  public void forgetOldSettings(Metadata site) {
    for (TopicLedger topic : topics.values()) {
      if (topic.deletedNanos == Entry.NEVER) {
        topic.forgetSettings();
        topic.isNameInDoubt = false;
      }
    }
    applySettings(site);
  }

  /// Notes that the transactions of these records have their markers by now.
  public void noteMarkers(Collection<Entry> ended) {
    ended.forEach(each -> each.firstIdAfterMarker = Math.min(each.firstIdAfterMarker, size()));
  }

  /// Follows the metadata. Called after every step.
  @SuppressWarnings("ReferenceEquality")
  public void watch(Metadata site) {
    ClusterImage image = site.image();
    if (image == watched || image.offset() < 0 || isRewinding) {
      return;
    }
    ClusterImage before = watched;
    watched = image;
    for (TopicLedger topic : topics.values()) {
      if (topic.deletedNanos == Entry.NEVER && image.topic(topic.id).isEmpty()) {
        topic.noteDeleted(nanos());
      }
      checkSettingsInTrash(topic, before, image);
      if (!topic.mayBePurged && !image.topics().isKept(topic.id)) {
        topic.mayBePurged = true;
        topic.wasPurgedUnasked = true;
      }
      topic.noteUploads(image.archive(), nanos());
    }
    image.topics().all().stream()
        .filter(each -> !topics.containsKey(each.id()))
        .forEach(each -> checkCreated(each.name(), image));
    applySettings(site);
  }

  private void checkCreated(String name, ClusterImage image) {
    Set<Map<String, String>> asked = creations.get(name);
    Map<String, String> settings = image.config(ConfigResource.topic(name));
    Checks.require(
        asked == null || asked.contains(settings),
        () ->
            "topic %s is created with the settings %s instead of one of %s"
                .formatted(name, settings, asked));
  }

  /// The audits believe the settings in the metadata, so a wrong one would excuse what it deletes.
  private static void checkSettingsInTrash(
      TopicLedger topic, ClusterImage before, ClusterImage after) {
    if (before.topic(topic.id).isEmpty() || after.topic(topic.id).isEmpty()) {
      ownSettings(before, topic.id)
          .ifPresent(
              old ->
                  ownSettings(after, topic.id)
                      .ifPresent(now -> topic.settings.checkKept(topic.name, old, now)));
    }
  }

  /// Those of a live or deleted topic.
  private static Optional<Map<String, String>> ownSettings(ClusterImage image, Uuid id) {
    return image
        .topic(id)
        .<Map<String, String>>map(live -> image.config(ConfigResource.topic(live.name())))
        .or(() -> image.topics().trash().find(id).map(DeletedTopic::settings));
  }

  /// Notes where a replica begins on its disk, while it is tiered. Once its node knows that tiering
  /// ends, only a pass of local retention that had begun may raise that offset.
  public void watch(PartitionLog replica) {
    TopicLedger topic = topics.get(replica.topicId());
    RemoteLog remote = replica.remote();
    if (topic == null || remote == null) {
      return;
    }
    TieredReplica now = new TieredReplica(remote, replica.logStartOffset());
    if (!now.equals(tieredReplicas.put(replica, now))
        && (topic.mayHaveLocalLimit || !remote.isEnding())) {
      topic.partition(replica.partition().partition()).noteLocalStart(now.start);
    }
  }

  /// Notes the settings that are in force now.
  public void applySettings(Metadata site) {
    ClusterImage image = site.image();
    storedIds.putAll(image.topics().aliases().storedIds());
    site.configs(image, "").forEach(config -> defaults.putIfAbsent(config.given(), config));
    for (Topic each : image.topics().all()) {
      if (TopicKind.of(each.name()).isPresent()) {
        boolean isNew = !topics.containsKey(each.id());
        TopicLedger topic = open(each.id(), each.name());
        if (isNew || topic.deletedNanos != Entry.NEVER) {
          topic.bornNanos = nanos.getAsLong();
          topic.deletedNanos = Entry.NEVER;
        }
        topic.settings.note(image.config(ConfigResource.topic(each.name())), nanos());
        site.configs(image, each.name())
            .forEach(config -> topic.apply(config, each, image.archive()));
      }
    }
  }

  /// See [SettingsHistory#checkRestored].
  public void checkRestoredSettings(
      TopicLedger topic, Map<String, String> restored, long horizonNanos) {
    topic.settings.checkRestored(
        topic.name,
        restored,
        horizonNanos,
        (name, value) ->
            defaults.values().stream()
                .anyMatch(config -> config.findText(name).equals(Optional.of(value))));
  }

  /// Stops following the metadata until [#rewind].
  public void suspend() {
    isRewinding = true;
  }

  /// Releases the cluster from what it has promised after the time of a rewind.
  public void rewind(Rewind rewind, Metadata site) {
    long now = nanos.getAsLong();
    release(rewind);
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
      topic.isNameInDoubt = topic.mayBeDeleted;
      topic.deletionsSeen = 0;
    }
    watched = ClusterImage.EMPTY;
    isRewinding = false;
    watch(site);
  }

  boolean isFromBeforeRewind(Entry entry) {
    return entry.id < firstIdAfterRewind;
  }

  void release(Rewind rewind) {
    firstIdAfterRewind = size();
    tieredReplicas.clear();
    entries.stream()
        .filter(each -> each.dueNanos < rewind.nanos())
        .forEach(Entry::reconsiderReplacement);
    for (TopicLedger topic : topics.values()) {
      topic.partitions().forEach(each -> each.closeCuts(nanos()));
      topic.entries.stream()
          .filter(each -> each.topic == topic)
          .forEach(
              each -> rewind.notes().excuse(topic, each, rewind.nanos()).ifPresent(each::noteGap));
    }
    for (Entry entry : entries) {
      boolean isKept = entry.dueNanos < rewind.nanos();
      entry.laterRestores += rewind.isRestore() ? 1 : 0;
      entry.isAbandoned |= !isKept && !rewind.isRestore();
      entry.isUndone |=
          !rewind.isRestore() && entry.offset >= 0 && entry.sentNanos >= rewind.latestNanos();
      entry.isReleased |= !isKept && entry.dueNanos != Entry.NEVER;
      entry.dueNanos = isKept ? nanos() : Entry.NEVER;
    }
  }

  /// Checks a record that a reader of committed records has got.
  ///
  /// @param finding for example, "was delivered"
  void checkNotAborted(String audit, TopicLedger topic, Entry entry, String finding) {
    if (entry.isAborted) {
      excuses()
          .require(
              audit,
              entry.id,
              topic.lostMarker(entry),
              () -> entry + " was aborted, but " + finding);
    }
  }
}
