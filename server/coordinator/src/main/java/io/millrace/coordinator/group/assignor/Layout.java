package io.millrace.coordinator.group.assignor;

import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The input of an assignor as arrays: members, topics and partitions are numbered in their order.
final class Layout {
  final List<String> memberIds;
  final List<Subscribers.Member> members;
  final Uuid[] topicIds;
  final Subscribers.Topic[] topics;

  /// The index of each topic's first partition, followed by the total number of partitions.
  final int[] firstPartition;

  /// The topics that each member subscribed to and that exist, ascending.
  final int[][] subscriptions;

  /// The members subscribed to each topic, ascending.
  final int[][] subscribers;

  /// Whether all members have the same subscription.
  final boolean isHomogeneous;

  Layout(Subscribers group) {
    memberIds = List.copyOf(group.members().keySet());
    members = List.copyOf(group.members().values());
    topicIds = group.topics().keySet().toArray(Uuid[]::new);
    topics = group.topics().values().toArray(Subscribers.Topic[]::new);
    firstPartition = new int[topics.length + 1];
    for (int i = 0; i < topics.length; i++) {
      firstPartition[i + 1] = firstPartition[i] + topics[i].partitionCount();
    }
    subscriptions = new int[members.size()][];
    boolean same = true;
    for (int i = 0; i < subscriptions.length; i++) {
      subscriptions[i] =
          i > 0 && members.get(i).topics().equals(members.get(i - 1).topics())
              ? subscriptions[i - 1]
              : subscription(members.get(i));
      same = same && Arrays.equals(subscriptions[i], subscriptions[0]);
    }
    isHomogeneous = same;
    subscribers = subscribers(null);
  }

  private int[] subscription(Subscribers.Member member) {
    int[] found = new int[member.topics().size()];
    int count = 0;
    for (Uuid topic : member.topics()) {
      int index = Arrays.binarySearch(topicIds, topic);
      if (index >= 0) {
        found[count++] = index;
      }
    }
    return Arrays.copyOf(found, count);
  }

  /// The members subscribed to each topic. Topics share the array where all members subscribe to
  /// the same ones: there may be thousands of both.
  ///
  /// @param order in which to list the members; null for ascending
  int[][] subscribers(int @Nullable [] order) {
    int[][] result = new int[topics.length][];
    if (isHomogeneous) {
      int[] all = order;
      if (all == null) {
        all = new int[subscriptions.length];
        Arrays.setAll(all, member -> member);
      }
      Arrays.fill(result, new int[0]);
      for (int topic : subscriptions.length == 0 ? new int[0] : subscriptions[0]) {
        result[topic] = all;
      }
      return result;
    }
    int[] counts = new int[topics.length];
    for (int[] subscription : subscriptions) {
      for (int topic : subscription) {
        counts[topic]++;
      }
    }
    for (int topic = 0; topic < topics.length; topic++) {
      result[topic] = new int[counts[topic]];
    }
    Arrays.fill(counts, 0);
    for (int i = 0; i < subscriptions.length; i++) {
      int member = order == null ? i : order[i];
      for (int topic : subscriptions[member]) {
        result[topic][counts[topic]++] = member;
      }
    }
    return result;
  }

  int partitionCount() {
    return firstPartition[topics.length];
  }

  /// The topic of each partition.
  int[] topicOfPartition() {
    int[] result = new int[partitionCount()];
    for (int topic = 0; topic < topics.length; topic++) {
      Arrays.fill(result, firstPartition[topic], firstPartition[topic + 1], topic);
    }
    return result;
  }

  boolean isSubscribed(int member, int topic) {
    return Arrays.binarySearch(subscriptions[member], topic) >= 0;
  }

  /// The current owner of each partition, if it may keep it; else -1. If two members have the same
  /// partition, the first keeps it.
  int[] currentOwners() {
    int[] owners = new int[partitionCount()];
    Arrays.fill(owners, -1);
    for (int member = 0; member < members.size(); member++) {
      Assignment current = members.get(member).current();
      for (int i = 0; i < current.topicCount(); i++) {
        int topic = Arrays.binarySearch(topicIds, current.topic(i));
        if (topic < 0 || !isSubscribed(member, topic)) {
          continue;
        }
        for (int j = 0; j < current.partitionCount(i); j++) {
          int partition = firstPartition[topic] + current.partition(i, j);
          if (partition < firstPartition[topic + 1] && owners[partition] < 0) {
            owners[partition] = member;
          }
        }
      }
    }
    return owners;
  }

  /// The racks of a partition's replicas.
  Set<String> racks(int topic, int partition) {
    List<? extends Set<String>> racks = topics[topic].racks();
    int index = partition - firstPartition[topic];
    return index < racks.size() ? racks.get(index) : Set.of();
  }

  /// Whether racks make a difference.
  boolean hasRacks() {
    for (Subscribers.Topic topic : topics) {
      if (!topic.racks().isEmpty()) {
        return members.stream().anyMatch(member -> member.rack() != null);
      }
    }
    return false;
  }

  /// Builds the assignments of all members from the owner of each partition.
  SortedMap<String, Assignment> assignments(int[] owners) {
    List<Assignment.Builder> builders = new ArrayList<>();
    for (int member = 0; member < memberIds.size(); member++) {
      builders.add(new Assignment.Builder(subscriptions[member].length));
    }
    int[] counts = new int[memberIds.size()];
    int[][] lists = new int[memberIds.size()][];
    for (int topic = 0; topic < topics.length; topic++) {
      int first = firstPartition[topic];
      int end = firstPartition[topic + 1];
      for (int partition = first; partition < end; partition++) {
        if (owners[partition] >= 0) {
          counts[owners[partition]]++;
        }
      }
      for (int partition = end - 1; partition >= first; partition--) {
        int owner = owners[partition];
        if (owner >= 0) {
          if (lists[owner] == null) {
            lists[owner] = new int[counts[owner]];
          }
          lists[owner][--counts[owner]] = partition - first;
          if (counts[owner] == 0) {
            builders.get(owner).add(topicIds[topic], lists[owner]);
            lists[owner] = null;
          }
        }
      }
    }
    TreeMap<String, Assignment> result = new TreeMap<>();
    for (int member = 0; member < memberIds.size(); member++) {
      result.put(memberIds.get(member), builders.get(member).build());
    }
    return result;
  }
}
