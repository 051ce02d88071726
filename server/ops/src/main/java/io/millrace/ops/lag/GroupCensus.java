package io.millrace.ops.lag;

import io.millrace.client.admin.GroupSummary;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.cluster.Seen;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The members and the lag of all groups. It asks each broker about many groups at a time, so that
/// thousands take few requests. What a broker refuses or does not answer is unknown.
///
/// @param rows by ID
/// @param gaps why the groups of some brokers are missing
public record GroupCensus(List<Row> rows, List<String> gaps) {
  /// The lag of a group in one topic.
  ///
  /// @param records [GroupLags#UNKNOWN] if it is unknown for any partition
  /// @param seconds the age of the oldest unread record; unknown for share groups, and on Kafka
  public record TopicLag(long records, long seconds) {
    static final TopicLag NONE = new TopicLag(0, 0);
    static final TopicLag UNKNOWN = new TopicLag(GroupLags.UNKNOWN, GroupLags.UNKNOWN);

    TopicLag plus(TopicLag other) {
      if (records < 0 || other.records < 0) {
        return UNKNOWN;
      }
      boolean hasAge = seconds >= 0 && other.seconds >= 0;
      return new TopicLag(
          records + other.records, hasAge ? Math.max(seconds, other.seconds) : GroupLags.UNKNOWN);
    }
  }

  /// A group.
  ///
  /// @param members [GroupLags#UNKNOWN] if they cannot be described
  /// @param topics those in which it has offsets or assigned partitions
  /// @param hasOffsets whether its offsets could be fetched
  public record Row(
      GroupSummary group, long members, SortedMap<String, TopicLag> topics, boolean hasOffsets) {
    public TopicLag total() {
      return hasOffsets
          ? topics.values().stream().reduce(TopicLag.NONE, TopicLag::plus)
          : TopicLag.UNKNOWN;
    }
  }

  /// Returns all groups that the user may describe.
  ///
  /// @param cluster with all topics
  public static GroupCensus of(Inventory cluster) {
    return take(cluster, _ -> true, broker -> new GroupBatches(broker).all());
  }

  /// Returns the groups that read a topic, with their lag there.
  public static GroupCensus ofTopic(Inventory cluster, String topic) {
    return take(cluster, topic::equals, broker -> new GroupBatches(broker).all()).readers();
  }

  /// Keeps the groups that read a topic. A group with unknown offsets may be one, so it is a gap.
  GroupCensus readers() {
    List<String> unknown =
        rows.stream()
            .filter(row -> row.topics.isEmpty() && !row.hasOffsets)
            .map(row -> row.group.id())
            .toList();
    List<String> allGaps = new ArrayList<>(gaps);
    if (!unknown.isEmpty()) {
      allGaps.add(
          "the offsets of group "
              + unknown.getFirst()
              + (unknown.size() > 1 ? " and " + (unknown.size() - 1) + " more" : "")
              + " could not be fetched");
    }
    return new GroupCensus(rows.stream().filter(row -> !row.topics.isEmpty()).toList(), allGaps);
  }

  /// Returns the groups with their types and states only.
  public static GroupCensus ofNames(Inventory cluster) {
    return take(cluster, _ -> true, broker -> new GroupBatches(broker).list());
  }

  private static GroupCensus take(
      Inventory cluster,
      Predicate<String> topics,
      Inventory.BrokerQuestion<Collection<GroupBatches.Found>> question) {
    SortedMap<String, GroupBatches.Found> groups = new TreeMap<>();
    List<String> gaps = new ArrayList<>();
    for (Seen<Collection<GroupBatches.Found>> answer :
        cluster.askAll("the groups", question).values()) {
      answer.known().orElse(List.of()).forEach(each -> groups.put(each.summary.id(), each));
      answer.problem().ifPresent(gaps::add);
    }
    withoutCoordinator(cluster).ifPresent(gaps::add);
    Set<BulkBacklogs.Place> places = new HashSet<>();
    for (GroupBatches.Found group : groups.values()) {
      group.offsets.keySet().removeIf(partition -> !topics.test(partition.topic()));
      group.offsets.forEach(
          (partition, offset) -> {
            if (!group.queueLags.containsKey(partition)) {
              places.add(new BulkBacklogs.Place(partition, offset));
            }
          });
    }
    Map<BulkBacklogs.Place, TopicLag> backlogs = BulkBacklogs.of(cluster, places);
    return new GroupCensus(
        groups.values().stream().map(group -> row(group, topics, backlogs)).toList(), gaps);
  }

  /// No broker lists the groups of a partition that has no leader.
  private static Optional<String> withoutCoordinator(Inventory cluster) {
    String topic = "__consumer_offsets";
    try {
      List<Integer> partitions = ClusterOperations.of(cluster.client()).leaderless(topic);
      return partitions.isEmpty()
          ? Optional.empty()
          : Optional.of("partitions " + partitions + " of " + topic + " have no leader");
    } catch (IOException e) {
      return Optional.of("cannot describe " + topic + ": " + e.getMessage());
    }
  }

  private static Row row(
      GroupBatches.Found group,
      Predicate<String> wanted,
      Map<BulkBacklogs.Place, TopicLag> backlogs) {
    SortedMap<String, TopicLag> topics = new TreeMap<>();
    group.assigned.stream().filter(wanted).forEach(topic -> topics.put(topic, TopicLag.NONE));
    group.offsets.forEach(
        (partition, offset) -> {
          Long unfinished = group.queueLags.get(partition);
          TopicLag lag =
              unfinished == null
                  ? backlogs.getOrDefault(
                      new BulkBacklogs.Place(partition, offset), TopicLag.UNKNOWN)
                  : new TopicLag(unfinished, unfinished == 0 ? 0 : GroupLags.UNKNOWN);
          topics.merge(partition.topic(), lag, TopicLag::plus);
        });
    return new Row(group.summary, group.members, topics, group.hasOffsets);
  }
}
