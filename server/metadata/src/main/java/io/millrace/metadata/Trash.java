package io.millrace.metadata;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.TopicDeletion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The deleted topics that can be undeleted: a part of [Topics]. A topic leaves it when it is
/// purged, or created again with its id.
///
/// It is stored in tagged fields of Kafka's records. A version without a trash reads these as plain
/// deletions, and removes the logs. So the trash is empty while such a node is registered.
///
/// @param topics by id
/// @param deletions of these topics, and of topics that have returned lately
/// @param keys those of the deletions, by topic id
public record Trash(
    PSortedMap<Uuid, DeletedTopic> topics,
    PSortedMap<Deletion.Key, Deletion> deletions,
    PSortedMap<Uuid, PSortedSet<Deletion.Key>> keys) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.trash";

  static final Trash EMPTY = new Trash(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  /// For a topic that is deleted and undeleted again and again. Its oldest deletion is dropped.
  private static final int MAX_DELETIONS_PER_TOPIC = 16;

  /// How long a deletion is remembered after the last moment at which it could be undone.
  private static final Duration AFTERMATH = Duration.ofDays(1);

  /// Whether it has neither topics nor deletions.
  public boolean isEmpty() {
    return deletions.isEmpty();
  }

  /// Whether both are certainly equal. Images share the parts that have not changed, and a full
  /// comparison would be slow.
  @SuppressWarnings("ReferenceEquality")
  public boolean isSameAs(@Nullable Trash other) {
    return this == other || (other != null && isEmpty() && other.isEmpty());
  }

  public Optional<DeletedTopic> find(Uuid id) {
    return Optional.ofNullable(topics.get(id));
  }

  /// All topics, in the order of their deletion.
  public List<DeletedTopic> oldestFirst() {
    return topics.values().stream()
        .sorted(Comparator.comparingLong(DeletedTopic::deletedMs))
        .toList();
  }

  /// The number of partitions of all topics.
  public int partitionCount() {
    return topics.values().stream().mapToInt(each -> each.topic().partitionCount()).sum();
  }

  /// The deletions of topics that had this name.
  public List<Deletion> deletionsOf(String name) {
    List<Deletion> found = new ArrayList<>();
    for (Deletion each : deletions.tailMap(new Deletion.Key(name, Uuid.ZERO, -1), true).values()) {
      if (!each.key().name().equals(name)) {
        break;
      }
      found.add(each);
    }
    return found;
  }

  /// The deletions of a topic, the first one first.
  public List<Deletion> deletionsOf(Uuid topicId) {
    return keysOf(topicId).stream()
        .map(key -> Objects.requireNonNull(deletions.get(key)))
        .sorted(Comparator.comparingInt(each -> each.key().returnEpoch()))
        .toList();
  }

  private PSortedSet<Deletion.Key> keysOf(Uuid topicId) {
    return keys.getOrDefault(topicId, TreePSet.empty());
  }

  /// The ids of the topics to forget: deleted ones whose time is over, and returned ones whose
  /// leaders have had time to end their transactions.
  public static SortedSet<Uuid> expired(ClusterImage image, Duration retention, long nowMs) {
    Trash trash = image.topics().trash();
    Map<Uuid, Long> lastDeletedMs = new TreeMap<>();
    trash.deletions.forEach(
        (key, each) -> lastDeletedMs.merge(key.topicId(), each.deletedMs(), Math::max));
    SortedSet<Uuid> expired = new TreeSet<>();
    lastDeletedMs.forEach(
        (id, deletedMs) -> {
          Optional<Topic> returned = image.topic(id);
          long ageMs =
              Math.max(0, nowMs - deletedMs) - (returned.isPresent() ? AFTERMATH.toMillis() : 0);
          if (ageMs >= retention.toMillis() && returned.map(Trash::isFullyInSync).orElse(true)) {
            expired.add(id);
          }
        });
    return expired;
  }

  private static boolean isFullyInSync(Topic topic) {
    return topic.partitions().values().stream().allMatch(Partition::isFullyInSync);
  }

  /// The record that deletes a topic and puts it into the trash.
  public static RemoveTopicRecord recordToAdd(Uuid topicId, long nowMs) {
    return RemoveTopicRecord.builder().topicId(topicId).deletedMs(nowMs).build();
  }

  /// The record that makes the trash forget a topic.
  public static NoOpRecord recordToDrop(Uuid topicId) {
    return NoOpRecord.builder().purgedTopic(topicId).build();
  }

  Trash apply(RemoveTopicRecord record, Topic topic, PSortedMap<String, String> settings) {
    long deletedMs = record.deletedMs();
    if (deletedMs == -1) {
      return without(topic.id());
    }
    DeletedTopic deleted = new DeletedTopic(topic, settings, deletedMs);
    Deletion deletion = Deletion.of(deleted);
    List<Deletion> earlier = deletionsOf(topic.id());
    PSortedMap<Deletion.Key, Deletion> kept = deletions;
    PSortedSet<Deletion.Key> ofTopic = keysOf(topic.id());
    if (earlier.size() >= MAX_DELETIONS_PER_TOPIC) {
      kept = kept.minus(earlier.getFirst().key());
      ofTopic = ofTopic.minus(earlier.getFirst().key());
    }
    return new Trash(topics.plus(topic.id(), deleted), kept, keys.plus(topic.id(), ofTopic))
        .with(deletion);
  }

  private Trash with(Deletion deletion) {
    Uuid topicId = deletion.key().topicId();
    return new Trash(
        topics,
        deletions.plus(deletion.key(), deletion),
        keys.plus(topicId, keysOf(topicId).plus(deletion.key())));
  }

  Trash apply(TopicRecord record) {
    Trash next =
        topics.containsKey(record.topicId())
            ? new Trash(topics.minus(record.topicId()), deletions, keys)
            : this;
    for (Deletion each : deletionsOf(record.name())) {
      if (!each.isNameReused() && !each.key().topicId().equals(record.topicId())) {
        next = next.with(each.withNameReused());
      }
    }
    return next;
  }

  Trash apply(NoOpRecord record) {
    if (!record.purgedTopic().isZero()) {
      return without(record.purgedTopic());
    }
    TopicDeletion stored = record.deletion();
    if (stored == null) {
      return this;
    }
    Deletion added = Deletion.of(stored, record);
    Deletion known = deletions.getOrDefault(added.key(), added);
    Deletion both =
        new Deletion(
            added.key(),
            added.deletedMs(),
            known.ends().plusAll(added.ends()),
            added.isNameReused());
    return with(both);
  }

  private Trash without(Uuid topicId) {
    return keys.containsKey(topicId)
        ? new Trash(topics.minus(topicId), deletions.minusAll(keysOf(topicId)), keys.minus(topicId))
        : this;
  }

  /// The records that rebuild the trash. They create each topic and delete it again, so they must
  /// precede the topics that exist. The records of the deletions then correct which names count as
  /// reused.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    for (DeletedTopic each : topics.values()) {
      records.addAll(each.recordsToCreate(each.name(), each.topic().partitions()));
      records.add(recordToAdd(each.id(), each.deletedMs()));
    }
    deletions.values().forEach(each -> records.add(each.toRecord()));
    return records;
  }
}
