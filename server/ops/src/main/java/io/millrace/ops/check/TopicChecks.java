package io.millrace.ops.check;

import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import io.millrace.ops.check.ClusterFacts.Partition;
import io.millrace.ops.check.ClusterFacts.Topic;
import io.millrace.ops.cluster.Seen;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The checks of topics, and of where their replicas are.
final class TopicChecks {
  /// How far above the mean a broker's leaderships may be. The balancer acts at a tenth.
  private static final double LEADER_TOLERANCE = 1.2;

  private final ClusterFacts cluster;

  /// Why there may be more topics than were seen.
  private final Optional<String> unseen;

  TopicChecks(ClusterFacts cluster) {
    this.cluster = cluster;
    this.unseen = unseen(cluster);
  }

  /// With ACLs, Metadata omits topics without saying so. The log directories list them all.
  private static Optional<String> unseen(ClusterFacts cluster) {
    if (cluster.brokers().stream().allMatch(TopicChecks::hasNoAcls)) {
      return Optional.empty();
    }
    Set<String> hidden = new HashSet<>();
    for (Broker broker : cluster.brokers()) {
      if (!(broker.directories() instanceof Seen.Known<List<Directory>>(var directories))) {
        return Optional.of(
            broker.isSilent()
                ? BrokerChecks.name(broker.id())
                    + " does not respond, and may have topics that ACLs hide"
                : "ACLs may hide topics, and the log directories would have shown that");
      }
      directories.forEach(each -> hidden.addAll(each.replicas().keySet()));
    }
    cluster.topics().forEach(topic -> hidden.remove(topic.name()));
    return hidden.isEmpty()
        ? Optional.empty()
        : Optional.of("topics that you may not describe: " + hidden.size());
  }

  private static boolean hasNoAcls(Broker broker) {
    return broker.settings() instanceof Seen.Known<Map<String, String>>(var settings)
        && !BrokerChecks.hasAuthorizer(settings);
  }

  Finding replicas() {
    Evidence evidence = begin(Check.REPLICAS);
    topics(false).forEach(topic -> checkReplicas(topic, evidence));
    return evidence.conclude("no topic has fewer than 3 replicas");
  }

  Finding minIsr() {
    Evidence evidence = begin(Check.MIN_ISR);
    topics(false).forEach(topic -> checkMinIsr(topic, evidence));
    return evidence.conclude("every topic needs 2 or more replicas in sync, and can spare one");
  }

  Finding internalTopics() {
    Evidence evidence = begin(Check.INTERNAL_TOPICS);
    for (Topic topic : topics(true)) {
      checkReplicas(topic, evidence);
      checkMinIsr(topic, evidence);
    }
    return evidence.conclude(
        topics(true).isEmpty()
            ? "there are none yet"
            : "they have 3 or more replicas, need 2 or more in sync, and can spare one");
  }

  private static void checkReplicas(Topic topic, Evidence evidence) {
    if (topic.replicationFactor() < Checklist.REDUNDANCY) {
      evidence.fault("replication factor " + topic.replicationFactor(), topic.name());
    }
  }

  private static void checkMinIsr(Topic topic, Evidence evidence) {
    Optional<Integer> minIsr = setting(topic, Survey.MIN_ISR, evidence).map(Integer::valueOf);
    if (minIsr.isPresent() && minIsr.get() < 2) {
      evidence.fault("min.insync.replicas=1 lets one disk hold the only copy", topic.name());
    } else if (minIsr.isPresent() && minIsr.get() >= topic.replicationFactor()) {
      evidence.fault(
          "min.insync.replicas=%d with replication factor %d spares no replica"
              .formatted(minIsr.get(), topic.replicationFactor()),
          topic.name());
    }
  }

  Finding inSync() {
    Evidence evidence = begin(Check.IN_SYNC);
    for (Topic topic : cluster.topics()) {
      for (Partition partition : topic.partitions()) {
        if (partition.leader() < 0) {
          evidence.fault("partitions without a leader", topic.name());
        } else if (partition.inSync() < partition.replicas().size()) {
          evidence.fault("under-replicated partitions", topic.name());
        }
      }
    }
    return evidence.conclude("all replicas are in sync");
  }

  Finding uncleanElection() {
    return forbid(Check.UNCLEAN_ELECTION, Survey.UNCLEAN_ELECTION, "true");
  }

  Finding durability() {
    return forbid(Check.DURABILITY, Survey.DURABILITY, "replicated");
  }

  private Finding forbid(Check check, String name, String value) {
    Evidence evidence = begin(check);
    for (Topic topic : cluster.topics()) {
      if (setting(topic, name, evidence).filter(value::equalsIgnoreCase).isPresent()) {
        evidence.fault(name + "=" + value, topic.name());
      }
    }
    return evidence.conclude("no topic has " + name + "=" + value);
  }

  Finding racks() {
    Evidence evidence = begin(Check.RACKS);
    Map<Integer, String> racks = new TreeMap<>();
    for (Broker broker : cluster.brokers()) {
      String rack = broker.rack();
      if (rack == null || rack.isEmpty()) {
        evidence.fault("no broker.rack", BrokerChecks.name(broker.id()));
      } else {
        racks.put(broker.id(), rack);
      }
    }
    cluster.downBrokers().forEach(id -> evidence.gap("down", BrokerChecks.name(id)));
    int count = Set.copyOf(racks.values()).size();
    if (racks.size() == cluster.brokers().size() && cluster.downBrokers().isEmpty()) {
      if (count < Checklist.REDUNDANCY) {
        evidence.fault("racks with brokers: " + count);
      }
      for (Topic topic : cluster.topics()) {
        if (topic.partitions().stream().anyMatch(each -> isCrowded(each, racks, count))) {
          evidence.fault("replicas share a rack although another has none", topic.name());
        }
      }
    }
    return evidence.conclude("replicas are spread over " + count + " racks");
  }

  private static boolean isCrowded(Partition partition, Map<Integer, String> racks, int count) {
    long used = partition.replicas().stream().map(racks::get).distinct().count();
    return used < Math.min(count, partition.replicas().size());
  }

  Finding leaders() {
    Evidence evidence = begin(Check.LEADERS);
    Map<Integer, Long> leads =
        cluster.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(each -> each.leader() >= 0)
            .collect(Collectors.groupingBy(Partition::leader, TreeMap::new, Collectors.counting()));
    long total = leads.values().stream().mapToLong(each -> each).sum();
    double mean = (double) total / cluster.brokers().size();
    leads.forEach(
        (broker, count) -> {
          // The counts of some topics say nothing about those of all.
          if (unseen.isEmpty() && count > Math.ceil(mean * LEADER_TOLERANCE) + 1) {
            evidence.fault("broker %d leads %d of %d partitions".formatted(broker, count, total));
          }
        });
    return evidence.conclude("no broker leads much more than its share");
  }

  private Evidence begin(Check check) {
    Evidence evidence = new Evidence(check);
    unseen.ifPresent(why -> evidence.gap(why, ""));
    return evidence;
  }

  private List<Topic> topics(boolean areInternal) {
    return cluster.topics().stream().filter(each -> each.isInternal() == areInternal).toList();
  }

  private static Optional<String> setting(Topic topic, String name, Evidence evidence) {
    Optional<Map<String, String>> settings = evidence.read(topic.settings(), topic.name());
    if (settings.isPresent() && !settings.get().containsKey(name)) {
      evidence.gap(name + " is not reported", topic.name());
    }
    return settings.map(each -> each.get(name));
  }
}
