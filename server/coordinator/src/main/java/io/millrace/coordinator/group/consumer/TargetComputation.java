package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.assignor.Assignor;
import io.millrace.coordinator.group.assignor.Subscribers;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the target assignment for one group epoch. It reads only immutable state, so any task
/// may run it while the group keeps changing.
record TargetComputation(ConsumerGroup group, Assignor assignor, ClusterImage image)
    implements AssignmentProtocol.Computation<ConsumerGroup, Assignment> {
  /// A member's subscription. Many members share the same one.
  private record Subscription(List<String> topics, String regex) {}

  /// An assignor may look at each partition for each member.
  @Override
  public boolean exceeds(long maxSteps) {

    long partitions = 0;
    for (String name : group.subscribedTopics()) {
      Topic topic = image.topics().byName().get(name);
      partitions += topic == null ? 0 : topic.partitionCount();
    }
    return partitions * group.members().size() > maxSteps;
  }

  @Override
  public SortedMap<String, Assignment> run() {
    return assignor.assign(input());
  }

  private Subscribers input() {
    TreeMap<String, Subscribers.Member> members = new TreeMap<>();
    TreeMap<Uuid, Subscribers.Topic> topics = new TreeMap<>();
    Map<Subscription, SortedSet<Uuid>> subscriptions = new HashMap<>();
    boolean hasRacks = false;
    for (ConsumerMember member : group.members().values()) {
      hasRacks = hasRacks || member.metadata().rackId() != null;
    }
    boolean wantsRacks = hasRacks;
    for (ConsumerMember member : group.members().values()) {
      SortedSet<Uuid> ids =
          subscriptions.computeIfAbsent(
              new Subscription(member.topicNames(), member.regex()),
              subscription -> topicIds(subscription, topics, wantsRacks));
      members.put(
          member.id(),
          new Subscribers.Member(
              member.instanceId(), member.metadata().rackId(), ids, group.targetOf(member.id())));
    }
    return new Subscribers(members, topics);
  }

  private SortedSet<Uuid> topicIds(
      Subscription subscription, Map<Uuid, Subscribers.Topic> topics, boolean wantsRacks) {
    TreeSet<String> names = new TreeSet<>(subscription.topics());
    ConsumerGroupRegularExpressionValue regex = group.regexes().get(subscription.regex());
    if (regex != null) {
      names.addAll(regex.topics());
    }
    TreeSet<Uuid> ids = new TreeSet<>();
    for (String name : names) {
      Topic topic = image.topics().byName().get(name);
      if (topic != null) {
        ids.add(topic.id());
        topics.computeIfAbsent(
            topic.id(),
            _ -> {
              List<Set<String>> racks =
                  wantsRacks ? SubscribedTopics.racks(topic, image) : List.of();
              return new Subscribers.Topic(topic.partitionCount(), racks);
            });
      }
    }
    return ids;
  }
}
