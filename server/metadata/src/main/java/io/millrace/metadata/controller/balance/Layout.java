package io.millrace.metadata.controller.balance;

import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The planner's working copy of where replicas are. Reassignments in progress count as complete.
final class Layout {
  /// Moves that are not forced keep a disk this many points below the limit, so that they never
  /// cause others.
  private static final int DISK_MARGIN_PERCENT = 5;

  /// Reports of equally full disks differ a little.
  private static final double EQUAL_WITHIN_PERCENT = 1;

  /// Fewest replicas first.
  static final Comparator<Node> BY_COUNT =
      Comparator.<Node>comparingInt(node -> node.count).thenComparingInt(Node::id);

  final List<Node> nodes = new ArrayList<>();

  /// In a fixed pseudo-random order, so that neighbours belong to different topics.
  final List<Slot> slots = new ArrayList<>();

  /// The available brokers.
  final TreeSet<Node> byCount = new TreeSet<>(BY_COUNT);

  /// The partitions with planned moves, the most urgent first.
  final List<Slot> moved = new ArrayList<>();

  private final int diskPercent;
  private final boolean hasOneRack;
  private boolean hasReassignments;

  /// A broker.
  static final class Node {
    final BrokerView view;
    final int rack;
    final Headroom headroom;

    /// The partitions that it held before the plan. So no replica moves twice.
    final List<Slot> slots = new ArrayList<>();

    int count;
    long usedBytes;

    /// Where the next search in [#slots] begins.
    int cursor;

    private @Nullable Map<String, Integer> countByTopic;

    Node(BrokerView view, int rack, int diskPercent) {
      this.view = view;
      this.rack = rack;
      this.headroom = new Headroom(view.disk(), diskPercent);
      this.usedBytes = view.disk().usedBytes();
    }

    int id() {
      return view.id();
    }

    boolean is(BrokerView.Role role) {
      return view.role() == role;
    }

    int countOf(String topic) {
      return countByTopic().getOrDefault(topic, 0);
    }

    private Map<String, Integer> countByTopic() {
      if (countByTopic == null) {
        countByTopic = new HashMap<>();
        for (Slot slot : slots) {
          countByTopic.merge(slot.topic, 1, Integer::sum);
        }
      }
      return countByTopic;
    }
  }

  /// A partition.
  static final class Slot {
    final String topic;
    final Uuid topicId;
    final int index;
    final Partition before;
    final long bytes;

    /// The preferred leader first.
    final List<Node> replicas = new ArrayList<>(3);

    /// Whether it is known to be below the size from which brokers report replicas.
    boolean isSmall;

    /// The directories that were chosen for new replicas, by broker.
    Map<Integer, Uuid> directories = Map.of();

    /// Why it moves; null if it does not.
    @Nullable Goal goal;

    Slot(Topic topic, int index, Partition before, long bytes) {
      this.topic = topic.name();
      this.topicId = topic.id();
      this.index = index;
      this.before = before;
      this.bytes = bytes;
    }

    TopicPartition name() {
      return new TopicPartition(topic, index);
    }

    private void place(Node node, Uuid directory) {
      directories = new HashMap<>(directories);
      directories.put(node.id(), directory);
    }

    /// Whether the balancer may move it at its own discretion.
    boolean isFree() {
      return before.hasLeader() && !before.isReassigning() && !before.placement().isPinned();
    }

    /// Whether the partition is spread over the racks at least as well after a move.
    boolean keepsRacks(Node from, Node to) {
      return countInRack(to.rack, from) <= countInRack(from.rack, from);
    }

    /// The number of replicas in a rack, not counting the one on `except`.
    int countInRack(int rack, Node except) {
      int count = 0;
      for (Node node : replicas) {
        count += node.rack == rack && !node.equals(except) ? 1 : 0;
      }
      return count;
    }
  }

  /// @param brokers must include every broker that holds a replica
  Layout(Collection<Topic> topics, List<BrokerView> brokers, int diskPercent) {
    this.diskPercent = diskPercent;
    Map<String, Integer> racks = new HashMap<>();
    Map<Integer, Node> byId = new HashMap<>();
    Map<DiskUse.Replica, Long> sizes = new HashMap<>();
    for (BrokerView view : brokers) {
      racks.putIfAbsent(view.rack(), racks.size());
      Node node = new Node(view, racks.getOrDefault(view.rack(), 0), diskPercent);
      nodes.add(node);
      byId.put(view.id(), node);
      view.disk().largest().forEach((replica, size) -> sizes.merge(replica, size, Math::max));
    }
    for (Topic topic : topics) {
      topic
          .partitions()
          .forEach(
              (index, partition) ->
                  slots.add(
                      new Slot(
                          topic,
                          index,
                          partition,
                          sizes.getOrDefault(new DiskUse.Replica(topic.id(), index), 0L))));
    }
    hasOneRack = racks.size() == 1;
    slots.sort(Comparator.comparingInt(Layout::scatter));
    slots.forEach(slot -> place(slot, id -> Objects.requireNonNull(byId.get(id))));
    nodes.stream().filter(node -> node.is(BrokerView.Role.AVAILABLE)).forEach(byCount::add);
  }

  private static int scatter(Slot slot) {
    int hash = (slot.topic.hashCode() * 0x9e3779b9 + slot.index) * 0x85ebca6b;
    return (hash ^ (hash >>> 15)) * 0xc2b2ae35;
  }

  private void place(Slot slot, IntFunction<Node> nodeOf) {
    for (int id : slot.before.targetReplicas()) {
      Node node = nodeOf.apply(id);
      slot.replicas.add(node);
      node.slots.add(slot);
      node.count++;
      takeUnreported(slot, node);
    }
    slot.isSmall =
        slot.bytes == 0
            && slot.before.originalReplicas().stream()
                .noneMatch(id -> nodeOf.apply(id).view.disk().isTruncated());
    if (slot.before.isReassigning()) {
      hasReassignments = true;
      slot.before.adding().forEach(id -> nodeOf.apply(id).usedBytes += slot.bytes);
      slot.before.removing().forEach(id -> nodeOf.apply(id).usedBytes -= slot.bytes);
    }
  }

  /// A report lacks the rest of a copy in progress, and the copies that have ended since.
  private static void takeUnreported(Slot slot, Node node) {
    if (slot.bytes == 0) {
      return;
    }
    DiskUse use = node.view.disk();
    long reported = use.largest().getOrDefault(new DiskUse.Replica(slot.topicId, slot.index), 0L);
    if (slot.before.adding().contains(node.id()) || (reported == 0 && !use.isTruncated())) {
      node.headroom.take(slot.before.directory(node.id()), slot.bytes - reported);
    }
  }

  boolean hasOneRack() {
    return hasOneRack;
  }

  /// Whether no replica is moving or planned to move.
  boolean isSettled() {
    return !hasReassignments && moved.isEmpty();
  }

  boolean isTooFull(Node node) {
    return exceeds(node, 0, diskPercent);
  }

  /// Whether a broker that takes `bytes` more stays clearly below the disk limit.
  boolean hasAmpleSpace(Node node, long bytes) {
    return !exceeds(node, bytes, diskPercent - DISK_MARGIN_PERCENT);
  }

  private static boolean exceeds(Node node, long bytes, double percent) {
    long total = node.view.disk().totalBytes();
    return total > 0 && 100.0 * (node.usedBytes + bytes) / total > percent;
  }

  /// Whether a broker can take a replica that has to move somewhere.
  boolean canTake(Node node, Slot slot) {
    return node.count < node.view.maxReplicas()
        && !slot.replicas.contains(node)
        && !slot.before.isOn(node.id())
        && (slot.isSmall ? node.headroom.fitsSmall() : node.headroom.fits(slot.bytes));
  }

  /// Whether an optional move is allowed: it must cause no problem of racks or disks.
  boolean mayMove(Slot slot, Node from, Node to) {
    return slot.keepsRacks(from, to) && canTake(to, slot) && mayFill(from, to, slot.bytes);
  }

  /// Whether the target has ample space, or ends up no fuller than the source is. Otherwise a
  /// cluster whose disks are all rather full would never be balanced.
  boolean mayFill(Node from, Node to, long bytes) {
    long total = from.view.disk().totalBytes();
    return hasAmpleSpace(to, bytes)
        || (!hasAmpleSpace(from, 0)
            && !exceeds(to, bytes, 100.0 * from.usedBytes / total + EQUAL_WITHIN_PERCENT));
  }

  /// Gives the place of `from` among the replicas to `to`.
  void move(Slot slot, Node from, Node to, Goal goal) {
    slot.replicas.set(slot.replicas.indexOf(from), to);
    add(from, slot, -1);
    add(to, slot, 1);
    if (!slot.isSmall || !to.view.impaired().isEmpty()) {
      to.headroom.take(slot.bytes).ifPresent(directory -> slot.place(to, directory));
    }
    note(slot, goal);
  }

  void note(Slot slot, Goal goal) {
    if (slot.goal == null) {
      slot.goal = goal;
      moved.add(slot);
    }
  }

  private void add(Node node, Slot slot, int sign) {
    boolean isListed = byCount.remove(node);
    node.count += sign;
    node.usedBytes += sign * slot.bytes;
    node.countByTopic().merge(slot.topic, sign, Integer::sum);
    if (isListed) {
      byCount.add(node);
    }
  }
}
