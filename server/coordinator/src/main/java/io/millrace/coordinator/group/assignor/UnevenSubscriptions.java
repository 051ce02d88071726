package io.millrace.coordinator.group.assignor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The uniform assignment of a group whose members have different subscriptions, in three steps:
///
/// 1. Members keep their partitions, and each of the other partitions goes to the least loaded of
///    the subscribers of its topic.
/// 2. Topic by topic, the most loaded subscribers pass partitions on to the least loaded ones.
/// 3. [ChainBalancer] finds moves that need a chain of members, each passing a partition to the
///    next.
///
/// Racks matter in the first step only, and only among members that are equally loaded.
final class UnevenSubscriptions {
  /// Balancing one topic affects the others. Any imbalance left after this many rounds goes to step
  /// 3.
  private static final int MAX_ROUNDS = 16;

  private final Layout layout;
  private final int[] owners;
  private final int[] before;
  private final int[] loads;
  private final MemberHeap least;
  private final MemberHeap most;

  /// For the topic being balanced: each member's last partition, or -1.
  private final int[] lastOwned;

  /// For each partition, the previous one of the same topic and member, or -1.
  private final int[] previousOwned;

  UnevenSubscriptions(Layout layout, int[] owners) {
    this.layout = layout;
    this.owners = owners;
    this.before = owners.clone();
    this.loads = new int[layout.members.size()];
    this.least = new MemberHeap(loads, false);
    this.most = new MemberHeap(loads, true);
    this.lastOwned = new int[loads.length];
    this.previousOwned = new int[owners.length];
  }

  void assign() {
    for (int owner : owners) {
      if (owner >= 0) {
        loads[owner]++;
      }
    }
    List<Integer> topics = new ArrayList<>();
    for (int topic = 0; topic < layout.topics.length; topic++) {
      if (layout.subscribers[topic].length > 0) {
        topics.add(topic);
      }
    }
    // Topics with few subscribers go first; the more flexible ones can compensate later.
    topics.sort(Comparator.comparingInt(topic -> layout.subscribers[topic].length));
    @Nullable RackMembers near = layout.hasRacks() ? new RackMembers(layout, loads) : null;
    for (int topic : topics) {
      fill(topic, near);
    }
    int balanced = 0;
    for (int i = 0; i < MAX_ROUNDS * topics.size() && balanced < topics.size(); i++) {
      balanced = balance(topics.get(i % topics.size())) ? 0 : balanced + 1;
    }
    new ChainBalancer(layout, owners, before, loads).balance();
  }

  private void fill(int topic, @Nullable RackMembers near) {
    int[] subscribers = layout.subscribers[topic];
    boolean isFilled = false;
    for (int p = layout.firstPartition[topic]; p < layout.firstPartition[topic + 1]; p++) {
      if (owners[p] >= 0) {
        continue;
      }
      if (!isFilled) {
        least.fill(subscribers, subscribers.length);
        if (near != null) {
          near.fill(subscribers);
        }
        isFilled = true;
      }
      int member = least.top();
      int nearest = near == null ? -1 : near.leastLoaded(topic, p);
      owners[p] = nearest >= 0 && loads[nearest] == loads[member] ? nearest : member;
      loads[owners[p]]++;
    }
  }

  /// Evens out the loads of a topic's subscribers, using only that topic's partitions. Returns
  /// whether any moved.
  private boolean balance(int topic) {
    int[] subscribers = layout.subscribers[topic];
    int min = Integer.MAX_VALUE;
    for (int member : subscribers) {
      min = Math.min(min, loads[member]);
    }
    int max = 0;
    for (int p = layout.firstPartition[topic]; p < layout.firstPartition[topic + 1]; p++) {
      max = Math.max(max, loads[owners[p]]);
    }
    if (max - min < 2) {
      return false;
    }
    collectOwned(topic);
    least.fill(subscribers, subscribers.length);
    while (!most.isEmpty()) {
      int from = most.top();
      int to = least.top();
      if (loads[from] - loads[to] < 2) {
        break;
      }
      int partition = lastOwned[from];
      lastOwned[from] = previousOwned[partition];
      owners[partition] = to;
      loads[from]--;
      loads[to]++;
      if (lastOwned[from] < 0) {
        most.removeTop();
      }
    }
    return true;
  }

  /// Collects the topic's partitions by owner. Newly assigned ones come last in a member's list,
  /// and are passed on first.
  private void collectOwned(int topic) {
    int first = layout.firstPartition[topic];
    int end = layout.firstPartition[topic + 1];
    int[] givers = new int[end - first];
    int count = 0;
    for (int p = first; p < end; p++) {
      lastOwned[owners[p]] = -1;
    }
    for (boolean isNew : new boolean[] {false, true}) {
      for (int p = first; p < end; p++) {
        int owner = owners[p];
        if ((before[p] != owner) == isNew) {
          if (lastOwned[owner] < 0) {
            givers[count++] = owner;
          }
          previousOwned[p] = lastOwned[owner];
          lastOwned[owner] = p;
        }
      }
    }
    most.fill(givers, count);
  }
}
