package io.millrace.metadata.controller.partition;

import io.millrace.host.Entropy;
import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses brokers for the replicas of new partitions.
///
/// The active brokers form a ring in which neighbours are on different racks as far as possible:
/// one broker of each rack in turn. The leader of partition `p` is `p` steps after a random start,
/// so that leaders spread evenly over brokers and racks. The other replicas follow along the ring,
/// first on racks that the partition does not use yet, then on any broker. Each time the leaders
/// have gone round the ring, the search for followers begins one step later, so that partitions
/// with the same leader have different followers. Brokers that are fenced, in maintenance, or whose
/// disks are all full or hang get replicas only if there are too few others. Draining brokers get
/// none.
public final class ReplicaPlacer {
  private final List<Broker> ring;
  private final List<Broker> reserve;
  private final int draining;

  public ReplicaPlacer(ClusterImage image) {
    this(image.brokers().values(), broker -> hasOnlyBadDisks(broker, image));
  }

  ReplicaPlacer(Collection<Broker> brokers, Predicate<Broker> hasOnlyBadDisks) {
    List<Broker> staying = brokers.stream().filter(each -> !each.mode().isLeaving()).toList();
    Predicate<Broker> isActive = Broker::isActive;
    Predicate<Broker> isWritable = isActive.and(hasOnlyBadDisks.negate());
    Predicate<Broker> isNormal = each -> each.mode() == BrokerMode.NORMAL;
    Predicate<Broker> isPreferred =
        Stream.of(isWritable.and(isNormal), isWritable, isActive.and(isNormal))
            .filter(each -> staying.stream().anyMatch(each))
            .findFirst()
            .orElse(isActive);
    ring = interleaveRacks(staying.stream().filter(isPreferred).toList());
    reserve =
        interleaveRacks(staying.stream().filter(isPreferred.negate()).toList()).stream()
            .sorted(Comparator.comparing(hasOnlyBadDisks::test))
            .toList();
    draining = brokers.size() - staying.size();
  }

  private static boolean hasOnlyBadDisks(Broker broker, ClusterImage image) {
    BrokerStorage storage = image.nodes().storageOf(broker.id());
    return !broker.logDirs().isEmpty()
        && broker.logDirs().stream().allMatch(each -> storage.impairment(each) != Impairment.NONE);
  }

  /// Succeeds if there are enough brokers for this replication factor.
  public Outcome check(int replicationFactor) {
    int brokerCount = ring.size() + reserve.size();
    if (replicationFactor > brokerCount) {
      return Outcome.failed(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          "Replication factor %d needs as many brokers, but %d are registered%s"
              .formatted(
                  replicationFactor,
                  brokerCount + draining,
                  draining == 0 ? "" : ", of which " + draining + " are draining"));
    }
    return ring.isEmpty()
        ? Outcome.failed(
            ErrorCode.INVALID_REPLICATION_FACTOR, "All brokers are fenced or shutting down")
        : Outcome.DONE;
  }

  /// The brokers for each of `partitions` new partitions, `replicationFactor` different ones each.
  /// [#check] says whether that is possible.
  public List<List<Integer>> place(int partitions, int replicationFactor, Entropy entropy) {
    int start = entropy.nextInt(ring.size());
    int shift = entropy.nextInt(ring.size());
    List<List<Integer>> placed = new ArrayList<>(partitions);
    for (int partition = 0; partition < partitions; partition++) {
      int leader = (start + partition) % ring.size();
      int walk = shift + partition / ring.size();
      placed.add(replicas(leader, walk, replicationFactor));
    }
    return placed;
  }

  private List<Integer> replicas(int leader, int walk, int replicationFactor) {
    List<Broker> chosen = new ArrayList<>(replicationFactor);
    chosen.add(ring.get(leader));
    int others = ring.size() - 1;
    for (boolean newRacksOnly : new boolean[] {true, false}) {
      for (int step = 0; step < others && chosen.size() < replicationFactor; step++) {
        Broker candidate = ring.get((leader + 1 + (walk + step) % others) % ring.size());
        if (!chosen.contains(candidate) && (!newRacksOnly || isOnNewRack(candidate, chosen))) {
          chosen.add(candidate);
        }
      }
    }
    for (Broker candidate : reserve) {
      if (chosen.size() < replicationFactor) {
        chosen.add(candidate);
      }
    }
    return chosen.stream().map(Broker::id).toList();
  }

  private static boolean isOnNewRack(Broker candidate, List<Broker> chosen) {
    return chosen.stream().noneMatch(each -> each.rack().equals(candidate.rack()));
  }

  /// One broker of each rack in turn, with racks ordered by name and brokers by id.
  private static List<Broker> interleaveRacks(List<Broker> brokers) {
    TreeMap<String, List<Broker>> racks = new TreeMap<>();
    for (Broker broker : brokers.stream().sorted(Comparator.comparingInt(Broker::id)).toList()) {
      Optional<String> rack = broker.rack();
      racks
          .computeIfAbsent(rack.map(name -> "=" + name).orElse(""), _ -> new ArrayList<>())
          .add(broker);
    }
    List<Broker> interleaved = new ArrayList<>(brokers.size());
    for (int round = 0; interleaved.size() < brokers.size(); round++) {
      for (List<Broker> onRack : racks.values()) {
        if (round < onRack.size()) {
          interleaved.add(onRack.get(round));
        }
      }
    }
    return interleaved;
  }
}
