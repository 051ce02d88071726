package io.millrace.mirror.clients;

import io.millrace.coordinator.group.embedded.EmbeddedProtocol;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells from the request of a joining member which topics it may read.
final class Subscriptions {
  private Subscriptions() {}

  /// A regular expression counts for all topics, and so does a subscription that is malformed.
  static Predicate<String> of(ApiMessage request) {
    return topic ->
        switch (request) {
          case JoinGroupRequest join -> mayRead(join, topic);
          case ConsumerGroupHeartbeatRequest beat -> mayRead(beat, topic);
          case ShareGroupHeartbeatRequest beat -> has(beat.subscribedTopicNames(), topic);
          case StreamsGroupHeartbeatRequest beat -> mayRead(beat.topology(), topic);
          default ->
              throw new IllegalArgumentException("no member joins with " + request.getClass());
        };
  }

  private static boolean mayRead(JoinGroupRequest join, String topic) {
    return join.protocolType().equals(EmbeddedProtocol.CONSUMERS)
        && join.protocols().stream()
            .map(each -> EmbeddedProtocol.subscription(each.metadata()))
            .anyMatch(each -> each == null || each.topics().contains(topic));
  }

  private static boolean mayRead(ConsumerGroupHeartbeatRequest beat, String topic) {
    String regex = beat.subscribedTopicRegex();
    return (regex != null && !regex.isEmpty()) || has(beat.subscribedTopicNames(), topic);
  }

  private static boolean mayRead(
      StreamsGroupHeartbeatRequest.@Nullable Topology topology, String topic) {
    return topology == null
        || topology.subtopologies().stream()
            .anyMatch(
                each ->
                    !each.sourceTopicRegex().isEmpty()
                        || each.sourceTopics().contains(topic)
                        || each.repartitionSourceTopics().stream()
                            .anyMatch(info -> info.name().equals(topic)));
  }

  private static boolean has(@Nullable List<String> topics, String topic) {
    return topics != null && topics.contains(topic);
  }
}
