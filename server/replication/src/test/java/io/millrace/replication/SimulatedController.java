package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// An in-memory controller that tracks leaders, ISRs and eligible leader replicas (KIP-966). It
/// never elects a replica that may lack committed records.
final class SimulatedController {
  /// The metadata that brokers receive.
  record State(
      long version,
      Map<TopicPartition, PartitionRegistration> partitions,
      Map<Integer, Long> brokerEpochs,
      NavigableSet<Integer> fenced,
      int minInsyncReplicas) {}

  private int minInsyncReplicas;
  private final Map<TopicPartition, PartitionRegistration> partitions = new TreeMap<>();
  private final Map<TopicPartition, TreeSet<Integer>> eligible = new TreeMap<>();
  private final Map<Integer, Long> brokerEpochs = new TreeMap<>();
  private final TreeSet<Integer> fenced = new TreeSet<>();
  private long version;
  private long nextBrokerEpoch = 100;

  SimulatedController(int minInsyncReplicas) {
    this.minInsyncReplicas = minInsyncReplicas;
  }

  void create(TopicPartition name, List<Integer> replicas) {
    partitions.put(
        name,
        new PartitionRegistration(
            replicas.getFirst(), 0, 0, replicas, replicas, PartitionRegistration.NEVER));
    eligible.put(name, new TreeSet<>());
    publish();
  }

  State state() {
    return new State(
        version,
        new TreeMap<>(partitions),
        new TreeMap<>(brokerEpochs),
        new TreeSet<>(fenced),
        minInsyncReplicas);
  }

  /// Changes `min.insync.replicas`. Leaders use the old value until they receive the update.
  void require(int replicas) {
    minInsyncReplicas = replicas;
    partitions.forEach(
        (name, partition) -> {
          if (partition.isr().size() >= replicas) {
            eligible(name).clear();
          }
        });
    publish();
  }

  long version() {
    return version;
  }

  PartitionRegistration partition(TopicPartition name) {
    return Objects.requireNonNull(partitions.get(name));
  }

  /// The replicas outside the ISR that may be elected.
  NavigableSet<Integer> eligible(TopicPartition name) {
    return Objects.requireNonNull(eligible.get(name));
  }

  boolean isFenced(int broker) {
    return fenced.contains(broker);
  }

  private void publish() {
    version++;
  }

  /// Registers a restarted broker as fenced. If it has lost records, it is no longer trusted.
  long register(int broker, boolean hasLostRecords) {
    fence(broker);
    if (hasLostRecords) {
      forget(broker);
    }
    brokerEpochs.put(broker, nextBrokerEpoch++);
    publish();
    return epoch(broker);
  }

  private long epoch(int broker) {
    return brokerEpochs.getOrDefault(broker, -1L);
  }

  /// The broker may lack records that it had confirmed.
  void forget(int broker) {
    eligible.values().forEach(elr -> elr.remove(broker));
  }

  void fence(int broker) {
    if (!fenced.add(broker)) {
      return;
    }
    for (TopicPartition name : List.copyOf(partitions.keySet())) {
      PartitionRegistration before = partition(name);
      List<Integer> isr = new ArrayList<>(before.isr());
      if (isr.removeIf(id -> id == broker) || before.leader() == broker) {
        change(name, isr, before.leader() == broker ? -1 : before.leader());
      }
    }
    publish();
  }

  void unfence(int broker) {
    fenced.remove(broker);
    for (TopicPartition name : List.copyOf(partitions.keySet())) {
      PartitionRegistration before = partition(name);
      if (before.leader() < 0) {
        change(name, before.isr(), -1);
      }
    }
    publish();
  }

  /// Elects another replica, or re-elects the same one.
  void elect(TopicPartition name, int broker) {
    PartitionRegistration before = partition(name);
    if (before.isr().contains(broker) && !fenced.contains(broker)) {
      put(name, before, broker, before.isr());
      publish();
    }
  }

  private void change(TopicPartition name, List<Integer> isr, int leader) {
    PartitionRegistration before = partition(name);
    NavigableSet<Integer> elr = eligible(name);
    List<Integer> now = new ArrayList<>(isr);
    for (int id : before.isr()) {
      if (!now.contains(id)) {
        elr.add(id);
      }
    }
    int elected = leader;
    if (elected < 0) {
      elected = now.stream().filter(id -> !fenced.contains(id)).findFirst().orElse(-1);
    }
    if (elected < 0) {
      elected = elr.stream().filter(id -> !fenced.contains(id)).findFirst().orElse(-1);
      if (elected >= 0) {
        now.add(elected);
      }
    }
    elr.removeAll(now);
    put(name, before, elected, now);
    if (now.size() >= minInsyncReplicas) {
      elr.clear();
    }
  }

  private void put(
      TopicPartition name, PartitionRegistration before, int leader, List<Integer> isr) {
    partitions.put(
        name,
        new PartitionRegistration(
            leader,
            before.leaderEpoch() + 1,
            before.partitionEpoch() + 1,
            before.replicas(),
            isr,
            PartitionRegistration.NEVER));
  }

  IsrChanges.Outcome alter(int from, IsrChanges.Proposal proposal) {
    PartitionRegistration before = partition(proposal.partition());
    if (before.leaderEpoch() != proposal.leaderEpoch() || before.leader() != from) {
      return new IsrChanges.Outcome.Refused(ErrorCode.FENCED_LEADER_EPOCH);
    }
    if (before.partitionEpoch() != proposal.partitionEpoch()) {
      return new IsrChanges.Outcome.Refused(ErrorCode.INVALID_UPDATE_VERSION);
    }
    List<Integer> isr = new ArrayList<>();
    for (IsrChanges.Member member : proposal.isr()) {
      if (fenced.contains(member.brokerId())
          || (member.brokerEpoch() >= 0 && epoch(member.brokerId()) != member.brokerEpoch())) {
        return new IsrChanges.Outcome.Refused(ErrorCode.INELIGIBLE_REPLICA);
      }
      isr.add(member.brokerId());
    }
    NavigableSet<Integer> elr = eligible(proposal.partition());
    before.isr().stream().filter(id -> !isr.contains(id)).forEach(elr::add);
    elr.removeAll(isr);
    if (isr.size() >= minInsyncReplicas) {
      elr.clear();
    }
    partitions.put(
        proposal.partition(),
        new PartitionRegistration(
            before.leader(),
            before.leaderEpoch(),
            before.partitionEpoch() + 1,
            before.replicas(),
            isr,
            PartitionRegistration.NEVER));
    publish();
    return new IsrChanges.Outcome.Accepted(before.leaderEpoch(), before.partitionEpoch() + 1, isr);
  }
}
