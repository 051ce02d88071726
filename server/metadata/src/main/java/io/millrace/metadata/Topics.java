package io.millrace.metadata;

import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.ClearElrRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The topics with their partitions: a part of the [ClusterImage]. Each `apply` returns the topics
/// after one record, and adds the names of changed topics to `changed`.
///
/// @param byName the topics, in the order of their names
/// @param namesById for look-ups only: the order of this map differs from run to run
/// @param namesInMetrics the names that can collide, keyed by their form in metrics
///   ([TopicNames#inMetrics])
/// @param replicaCounts the number of replicas on each broker that has any
/// @param trash the deleted topics that can be undeleted
/// @param mirrors the topics that come from other clusters
/// @param aliases the ids by which clients know renamed topics
public record Topics(
    PSortedMap<String, Topic> byName,
    HashPMap<Uuid, String> namesById,
    HashPMap<String, String> namesInMetrics,
    PSortedMap<Integer, Integer> replicaCounts,
    Trash trash,
    Mirrors mirrors,
    Tables tables,
    TopicAliases aliases) {
  static final Topics NONE =
      new Topics(
          TreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          TreePMap.empty(),
          Trash.EMPTY,
          Mirrors.NONE,
          Tables.NONE,
          TopicAliases.NONE);

  /// All topics, ordered by name.
  public Collection<Topic> all() {
    return byName.values();
  }

  /// The names of all topics, in order.
  public Set<String> names() {
    return byName.keySet();
  }

  public Optional<Topic> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<Topic> find(Uuid id) {
    @Nullable String name = namesById.get(id);
    return name == null ? Optional.empty() : find(name);
  }

  /// The topic with this id, if it exists or can be undeleted.
  public Optional<Topic> findKept(Uuid id) {
    return find(id).or(() -> trash.find(id).map(DeletedTopic::topic));
  }

  /// Whether the topic exists, or can be undeleted.
  public boolean isKept(Uuid id) {
    return namesById.containsKey(id) || trash.topics().containsKey(id);
  }

  /// The first leader epoch of a topic under its present name, here or at the source of its mirror;
  /// 0 if it has had no other. Producers count their batches by name.
  public int renamedEpoch(Uuid id) {
    MirroredTopicRecord mirrored = mirrors.topics().get(id);
    return Math.max(
        aliases.find(id).map(TopicAliasRecord::leaderEpoch).orElse(0),
        mirrored == null ? 0 : mirrored.renamedEpoch());
  }

  /// The existing topic whose name would collide with this one in metrics.
  public Optional<String> findCollision(String name) {
    return Optional.ofNullable(namesInMetrics.get(TopicNames.inMetrics(name)))
        .filter(found -> !found.equals(name));
  }

  /// The topic that a record refers to.
  Topic existing(Uuid id) {
    return find(id).orElseThrow(() -> new IllegalStateException("no topic with id " + id));
  }

  Topics apply(TopicRecord record, Set<String> changed) {
    String name = record.name();
    return new Topics(
            byName,
            namesById.plus(record.topicId(), name),
            TopicNames.hasCollisionCharacter(name)
                ? namesInMetrics.plus(TopicNames.inMetrics(name), name)
                : namesInMetrics,
            replicaCounts,
            trash.apply(record),
            mirrors,
            tables.apply(record),
            aliases)
        .with(Topic.empty(record.name(), record.topicId()), changed);
  }

  Topics apply(PartitionRecord record, Set<String> changed) {
    Topic topic = existing(record.topicId());
    return with(topic, record.partitionId(), Partition.of(record), changed);
  }

  Topics apply(PartitionChangeRecord change, Set<String> changed) {
    Topic topic = existing(change.topicId());
    @Nullable Partition before = topic.partition(change.partitionId());
    if (before == null) {
      throw new IllegalStateException("no such partition: " + change);
    }
    return with(topic, change.partitionId(), before.after(change), changed);
  }

  /// @param settings those of the topic, which go to the trash with it
  Topics apply(RemoveTopicRecord remove, PSortedMap<String, String> settings, Set<String> changed) {
    Topic topic = existing(remove.topicId());
    changed.add(topic.name());
    PSortedMap<Integer, Integer> counts = replicaCounts;
    for (Partition partition : topic.partitions().values()) {
      counts = counted(counts, partition.replicas(), -1);
    }
    return new Topics(
            byName.minus(topic.name()),
            namesById.minus(topic.id()),
            namesInMetrics.minus(TopicNames.inMetrics(topic.name())),
            counts,
            trash.apply(remove, topic, settings),
            mirrors,
            tables,
            aliases)
        .forgetting(topic.id());
  }

  Topics apply(NoOpRecord record) {
    return new Topics(
            byName,
            namesById,
            namesInMetrics,
            replicaCounts,
            trash.apply(record),
            mirrors,
            tables,
            aliases)
        .forgetting(record.purgedTopic());
  }

  Topics apply(TopicAliasRecord record) {
    return withAliases(aliases.apply(record));
  }

  /// Drops what belongs to a topic, if that is gone for good. One request may delete thousands of
  /// topics, so most of them must not cost a pass.
  private Topics forgetting(Uuid topicId) {
    Topics next =
        aliases.has(topicId) && !isKept(topicId) ? withAliases(aliases.without(topicId)) : this;
    return mirrors.topics().containsKey(topicId) ? next.withoutGoneMirrors() : next;
  }

  private Topics withAliases(TopicAliases other) {
    return new Topics(
        byName, namesById, namesInMetrics, replicaCounts, trash, mirrors, tables, other);
  }

  Topics withMirrors(Mirrors other) {
    return new Topics(
        byName, namesById, namesInMetrics, replicaCounts, trash, other, tables, aliases);
  }

  Topics apply(TableRecord record) {
    return new Topics(
        byName,
        namesById,
        namesInMetrics,
        replicaCounts,
        trash,
        mirrors,
        tables.apply(record),
        aliases);
  }

  Topics withoutGoneMirrors() {
    return withMirrors(mirrors.keeping(this::isKept));
  }

  /// Empties the trash if a node has registered that does not know it. That node deletes logs, and
  /// leaves the trash out of its snapshots.
  Topics supportedBy(Nodes nodes) {
    return trash.isEmpty() || nodes.firstWithout(Trash.FEATURE, -1).isEmpty()
        ? this
        : new Topics(
                byName,
                namesById,
                namesInMetrics,
                replicaCounts,
                Trash.EMPTY,
                mirrors,
                tables,
                aliases)
            .withoutGoneMirrors();
  }

  /// Clears the eligible leader replicas of one topic or, if the record has no name, of all topics.
  Topics apply(ClearElrRecord clear, Set<String> changed) {
    Topics next = this;
    for (Topic topic : all()) {
      boolean isNamed = clear.topicName().isEmpty() || clear.topicName().equals(topic.name());
      if (isNamed && topic.hasElr()) {
        next = next.with(topic.withoutElr(), changed);
      }
    }
    return next;
  }

  private Topics with(Topic topic, Set<String> changed) {
    changed.add(topic.name());
    return new Topics(
        byName.plus(topic.name(), topic),
        namesById,
        namesInMetrics,
        replicaCounts,
        trash,
        mirrors,
        tables,
        aliases);
  }

  private Topics with(Topic topic, int index, Partition partition, Set<String> changed) {
    @Nullable Partition before = topic.partition(index);
    List<Integer> old = before == null ? List.of() : before.replicas();
    PSortedMap<Integer, Integer> counts =
        old.equals(partition.replicas())
            ? replicaCounts
            : counted(counted(replicaCounts, old, -1), partition.replicas(), 1);
    return new Topics(byName, namesById, namesInMetrics, counts, trash, mirrors, tables, aliases)
        .with(topic.with(index, partition), changed);
  }

  private static PSortedMap<Integer, Integer> counted(
      PSortedMap<Integer, Integer> counts, List<Integer> brokers, int change) {
    PSortedMap<Integer, Integer> next = counts;
    for (int broker : brokers) {
      int count = next.getOrDefault(broker, 0) + change;
      next = count == 0 ? next.minus(broker) : next.plus(broker, count);
    }
    return next;
  }

  /// The records that rebuild these topics from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = trash.toRecords();
    for (Topic topic : all()) {
      records.add(topic.toRecord());
      topic
          .partitions()
          .forEach((index, partition) -> records.add(partition.toRecord(topic.id(), index)));
    }
    records.addAll(aliases.records().values());
    records.addAll(mirrors.toRecords());
    records.addAll(tables.byId().values());
    return records;
  }
}
