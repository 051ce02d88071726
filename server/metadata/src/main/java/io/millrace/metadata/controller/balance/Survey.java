package io.millrace.metadata.controller.balance;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Features;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster as one round of the balancer finds it: its brokers, the moves in progress, and
/// whether it is calm enough for moves that can wait.
final class Survey {
  /// Brokers report their disks every five seconds, unless their version reports none.
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);

  final ClusterImage image;
  final Config settings;
  final List<BrokerView> brokers = new ArrayList<>();

  /// The balancer's moves in progress.
  final TreeMap<TopicPartition, Partition> running = new TreeMap<>();

  final Map<Integer, Integer> leaders = new HashMap<>();
  int pinned;

  /// Whether a broker has yet to report its disks. Its replicas would count as empty, and its disks
  /// as unlimited.
  boolean awaitsReports;

  private final Map<Integer, DiskUse> disks;

  /// The brokers whose replicas are not expected to return to the ISR.
  private final Set<Integer> abandoned = new HashSet<>();

  private @Nullable String unstableBroker;
  private @Nullable String unstablePartition;

  Survey(
      ClusterImage image,
      Config settings,
      BrokerWatch watch,
      Map<Integer, DiskUse> disks,
      long nowNanos) {
    this.image = image;
    this.settings = settings;
    this.disks = disks;
    Duration lostAfter = settings.get(BrokerKeys.BALANCER_RESTORE_AFTER_MS);
    for (int id : BrokerWatch.ids(image)) {
      add(id, watch.isDownFor(id, lostAfter, nowNanos));
      awaitsReports |=
          !disks.containsKey(id) && watch.hasStartedWithin(id, REPORT_TIMEOUT, nowNanos);
    }
    if (unstableBroker == null
        && !watch.isQuietFor(settings.get(BrokerKeys.BALANCER_QUIET_MS), nowNanos)) {
      unstableBroker = "a broker or the controller has just started or stopped (balancer.quiet.ms)";
    }
    for (Topic topic : image.topics().all()) {
      topic.partitions().forEach((index, partition) -> add(topic.name(), index, partition));
    }
  }

  static boolean isEnabled(ClusterImage image, Config settings) {
    return settings
        .find(BrokerKeys.BALANCER_ENABLE)
        .orElse(image.features().level(Features.BALANCER) > 0);
  }

  private void add(int id, boolean isLost) {
    Optional<Broker> broker = image.broker(id);
    BrokerMode mode = image.mode(id);
    BrokerView.Role role;
    // An undelete may bring back the assignments of a removed broker.
    if (mode.isLeaving() || image.nodes().isRemoved(id)) {
      role = BrokerView.Role.DRAINING;
      abandoned.add(id);
    } else if (mode == BrokerMode.MAINTENANCE) {
      role = BrokerView.Role.RESTING;
      unstableBroker = "broker " + id + " is in maintenance";
    } else if (isLost) {
      role = BrokerView.Role.LOST;
      abandoned.add(id);
    } else if (broker.filter(Broker::isActive).isEmpty()) {
      role = BrokerView.Role.RESTING;
      unstableBroker = "broker " + id + " is down";
    } else {
      role = BrokerView.Role.AVAILABLE;
    }
    BrokerStorage storage = image.nodes().storageOf(id);
    DiskUse use = disks.getOrDefault(id, DiskUse.UNKNOWN);
    // A disk that only lacks space for moves leaves the broker's other disks usable.
    boolean isHealthy = BrokerWatch.impairedDirectories(storage, DiskUse.UNKNOWN).isEmpty();
    brokers.add(
        new BrokerView(
            id,
            broker.flatMap(Broker::rack).orElse(""),
            role,
            isHealthy ? storage.maxPartitions() : 0,
            use,
            broker.filter(Broker::isActive).isEmpty() || !BrokerWatch.hasUsableDisk(storage),
            BrokerWatch.impairedDirectories(storage, use)));
  }

  private void add(String topic, int index, Partition partition) {
    leaders.merge(partition.leader(), 1, Integer::sum);
    pinned += partition.placement().isPinned() ? 1 : 0;
    if (partition.placement().isBalancing()) {
      running.put(new TopicPartition(topic, index), partition);
    } else if (partition.isReassigning()) {
      unstablePartition = "an operator is reassigning " + topic + "-" + index;
    }
    if (partition.hasLeader()
        && !partition.isFullyInSync()
        && partition.originalReplicas().stream()
            .anyMatch(id -> !partition.isr().contains(id) && !abandoned.contains(id))) {
      unstablePartition = topic + "-" + index + " has a replica out of sync";
    }
  }

  /// Why the brokers are not evened out now, if there is a reason.
  Optional<String> unrest() {
    return Optional.ofNullable(unstableBroker == null ? unstablePartition : unstableBroker);
  }

  /// All goals that the settings allow once the balancer is enabled and the cluster is calm.
  EnumSet<Goal> allGoals() {
    EnumSet<Goal> goals = EnumSet.allOf(Goal.class);
    if (!settings.get(BrokerKeys.AUTO_LEADER_REBALANCE_ENABLE)) {
      goals.remove(Goal.LEADERS);
    }
    return goals;
  }

  /// The goals to act on now.
  EnumSet<Goal> currentGoals() {
    if (!isEnabled(image, settings)) {
      return EnumSet.of(Goal.DRAIN);
    }
    if (unstableBroker != null) {
      return EnumSet.of(Goal.DRAIN, Goal.RESTORE);
    }
    // A disk that fills up may be the very reason why replicas are out of sync.
    return unstablePartition != null ? EnumSet.of(Goal.DRAIN, Goal.RESTORE, Goal.DISK) : allGoals();
  }

  long sizeOf(TopicPartition name, Partition partition) {
    Uuid topicId = image.topic(name.topic()).orElseThrow().id();
    return disks
        .getOrDefault(partition.leader(), DiskUse.UNKNOWN)
        .largest()
        .getOrDefault(new DiskUse.Replica(topicId, name.partition()), 0L);
  }
}
