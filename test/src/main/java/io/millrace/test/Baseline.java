package io.millrace.test;

import io.millrace.client.admin.Admin;
import io.millrace.client.admin.GroupSummary;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Records a broker's topics and groups before a test, and restores them while clients keep
/// running. A full [TestBroker#reset] would break such clients: consumers would keep their
/// positions in logs that restart at offset 0, and producers would keep ids that the broker hands
/// out again.
final class Baseline {
  /// How long groups get to consume a test's leftover records, which the next test must not see.
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private static final String POLICY = "cleanup.policy";
  private static final String REGISTRY = "schema.registry.enable";

  private final TestBroker broker;

  /// Keyed by id, because a broker in a cluster may still list a topic from the previous test.
  private final Set<Uuid> topics = new HashSet<>();

  private final Set<String> assigned = new TreeSet<>();
  private final Set<String> groups = new TreeSet<>();

  Baseline(TestBroker broker) {
    this.broker = broker;
    admin().topics().list().forEach(topic -> topics.add(topic.id()));
    admin().groups().list().forEach(group -> groups.add(group.id()));
  }

  private Admin admin() {
    return broker.observer().admin();
  }

  /// Deletes all records, and the new topics and groups that no group member uses.
  void restore() {
    broker.recover();
    List<String> active = new ArrayList<>();
    Deadline drained = broker.observer().in(DRAIN_TIMEOUT);
    for (GroupSummary group : admin().groups().list()) {
      try {
        if (keep(group.id(), drained)) {
          active.add(group.id());
        } else if (!groups.contains(group.id())) {
          admin().groups().delete(group.id());
        }
      } catch (ClientException.Refused e) {
        // The group has gained a member or was deleted in the meantime, or is not a consumer group.
        active.add(group.id());
      }
    }
    for (TopicView topic : admin().topics().list()) {
      try {
        clean(topic, active);
      } catch (ClientException.Refused e) {
        if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
          throw e;
        }
      }
    }
  }

  private void clean(TopicView topic, List<String> activeGroups) {
    String name = topic.name();
    if (topic.isInternal()) {
      return;
    }
    if (isOfRegistry(name)) {
      if (!topics.contains(topic.id())) {
        admin().settings().change(SettingsOf.TOPIC, name, Map.of(REGISTRY, Optional.of("false")));
        admin().topics().delete(name);
      }
    } else if (topics.contains(topic.id())
        || assigned.contains(name)
        || activeGroups.stream().anyMatch(group -> isOfStreams(name, group))) {
      empty(topic);
    } else {
      admin().topics().delete(name);
    }
  }

  private boolean isOfRegistry(String topic) {
    return admin().settings().of(SettingsOf.TOPIC, topic).stream()
        .anyMatch(
            setting -> setting.name().equals(REGISTRY) && Boolean.parseBoolean(setting.value()));
  }

  /// Kafka Streams names its internal topics after its group.
  private static boolean isOfStreams(String topic, String group) {
    return topic.startsWith(group + "-")
        && (topic.endsWith("-changelog") || topic.endsWith("-repartition"));
  }

  /// Keeps the topics that a group's members consume. Returns false if the group is empty.
  private boolean keep(String group, Deadline drained) {
    var members = admin().groups().describe(group).members();
    List<TopicPartition> partitions =
        members.stream().flatMap(member -> member.partitions().stream()).toList();
    partitions.forEach(partition -> assigned.add(partition.topic()));
    if (!partitions.isEmpty()) {
      // A listener that is stuck or never commits must not fail the test.
      var _ = broker.awaitCommitted(group, admin().offsets().end(partitions), drained);
    }
    return !members.isEmpty();
  }

  private void empty(TopicView topic) {
    List<TopicPartition> partitions =
        IntStream.range(0, topic.partitions().size()).mapToObj(topic::named).toList();
    Map<TopicPartition, Long> ends = new TreeMap<>(admin().offsets().end(partitions));
    admin().offsets().start(partitions).forEach(ends::remove);
    if (!trim(ends)) {
      emptyCompacted(topic.name(), ends);
    }
  }

  /// Records can be deleted only while the topic's cleanup policy includes `delete`.
  private void emptyCompacted(String topic, Map<TopicPartition, Long> ends) {
    Optional<String> own =
        admin().settings().of(SettingsOf.TOPIC, topic).stream()
            .filter(setting -> setting.name().equals(POLICY) && setting.isOwn())
            .findFirst()
            .map(Setting::value);
    admin()
        .settings()
        .change(SettingsOf.TOPIC, topic, Map.of(POLICY, Optional.of("compact,delete")));
    try {
      Deadline deadline = broker.observer().in(TestBroker.WAIT_TIMEOUT);
      // The change takes a moment to reach the leaders.
      if (!broker.await(() -> trim(ends), deadline)) {
        throw new AssertionError(
            "the records of the compacted topic " + topic + " were not deleted");
      }
    } finally {
      admin().settings().change(SettingsOf.TOPIC, topic, Map.of(POLICY, own));
    }
  }

  /// Returns false if the topic's cleanup policy forbids deleting records.
  private boolean trim(Map<TopicPartition, Long> ends) {
    try {
      admin().topics().trim(ends);
      return true;
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.POLICY_VIOLATION) {
        throw e;
      }
      return false;
    }
  }
}
