package io.millrace.mirror.sync;

import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.GroupQueries;
import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Patterns;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The offsets that groups of the source have in mirrored topics, at one moment.
public record GroupOffsets(Map<Group, Map<TopicPartition, Position>> byGroup) {
  /// Decides whether the source's offset replaces a different one here.
  public interface Rule {
    /// A group may have read on in this cluster.
    Rule FORWARD = (_, _, source, local) -> local == null || source.offset() > local.offset();

    /// Called for every offset of the source.
    boolean replaces(
        Group group, TopicPartition partition, Position source, @Nullable Position local);
  }

  /// Reads the offsets of all groups that the mirror does not exclude.
  public static GroupOffsets read(
      Brokers source, MirrorRecord mirror, List<MirroredTopicRecord> topics, boolean areFinal)
      throws IOException, InterruptedException {
    GroupQueries queries = new GroupQueries(source);
    if (areFinal) {
      queries.requireAllCoordinators();
    }
    List<Group> groups =
        queries.list().values().stream()
            .filter(each -> !Patterns.anyMatches(mirror.excludedGroups(), each.id()))
            .toList();
    GroupOffsets found = read(queries, groups, topics, false);
    // Groups of other topics may be in a transaction all the time.
    return areFinal && found.active().isEmpty()
        ? read(queries, found.byGroup.keySet(), topics, true)
        : found;
  }

  public static GroupOffsets read(
      GroupQueries source,
      Collection<Group> groups,
      List<MirroredTopicRecord> topics,
      boolean areFinal)
      throws IOException, InterruptedException {
    Set<TopicPartition> mirrored = new HashSet<>(MirrorStore.partitions(topics));
    Map<String, Map<TopicPartition, Position>> offsets = source.offsets(groups, areFinal);
    Map<Group, Map<TopicPartition, Position>> byGroup = new LinkedHashMap<>();
    for (Group group : groups) {
      Map<TopicPartition, Position> own = new TreeMap<>(offsets.getOrDefault(group.id(), Map.of()));
      own.keySet().retainAll(mirrored);
      if (!own.isEmpty()) {
        byGroup.put(group, own);
      }
    }
    return new GroupOffsets(byGroup);
  }

  /// The groups that have members at the source.
  public List<String> active() {
    return byGroup.keySet().stream().filter(Group::hasMembers).map(Group::id).toList();
  }

  /// Commits the offsets in this cluster, for the groups that have no members here.
  ///
  /// @param ends offsets that the copy has reached. No offset goes beyond them, and other
  ///   partitions are left out
  public void commit(Brokers local, Map<TopicPartition, Long> ends, Rule rule)
      throws IOException, InterruptedException {
    if (byGroup.isEmpty()) {
      return;
    }
    GroupQueries queries = new GroupQueries(local);
    SortedMap<String, Group> known = queries.list();
    Map<Group, Group> twins = new LinkedHashMap<>();
    for (Group group : byGroup.keySet()) {
      Group twin = known.get(group.id());
      twins.put(
          group,
          twin != null
              ? twin
              : new Group(group.id(), queries.coordinator(group.id()), group.isShare(), false));
    }
    var present =
        queries.offsets(
            twins.values().stream()
                .filter(each -> !each.isShare() || known.containsKey(each.id()))
                .toList(),
            false);
    IOException failure = null;
    for (Map.Entry<Group, Group> each : twins.entrySet()) {
      Map<TopicPartition, Position> changes =
          changes(each.getKey(), present.getOrDefault(each.getKey().id(), Map.of()), ends, rule);
      try {
        if (!changes.isEmpty() && !each.getValue().hasMembers()) {
          queries.commit(each.getValue(), changes);
        }
      } catch (IOException e) {
        failure = e; // The other groups must not wait for this one.
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private Map<TopicPartition, Position> changes(
      Group group,
      Map<TopicPartition, Position> present,
      Map<TopicPartition, Long> ends,
      Rule rule) {
    Map<TopicPartition, Position> changes = new TreeMap<>();
    byGroup
        .getOrDefault(group, Map.of())
        .forEach(
            (partition, read) -> {
              Long end = ends.get(partition);
              if (end != null) {
                Position source =
                    read.offset() <= end ? read : new Position(end, -1, read.metadata());
                Position local = present.get(partition);
                if (rule.replaces(group, partition, source, local) && !source.equals(local)) {
                  changes.put(partition, source);
                }
              }
            });
    return changes;
  }
}
