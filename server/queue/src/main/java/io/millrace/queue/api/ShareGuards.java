package io.millrace.queue.api;

import static io.millrace.listeners.access.ResourceType.GROUP;
import static io.millrace.listeners.access.ResourceType.TOPIC;

import io.millrace.broker.api.TopicIds;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.DescribeQueueRequest;
import io.millrace.protocol.message.DescribeQueueResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Authorizes the requests of share groups.
record ShareGuards(TopicIds ids) {
  private static final ErrorCode ERROR = ErrorCode.GROUP_AUTHORIZATION_FAILED;

  /// Needs an operation on the group. The handler then sees the topics that the client may read.
  static <Q extends ApiMessage> Guard<Q> readingTopics(
      Operation operation, Function<Q, @Nullable String> group) {
    return asked -> {
      Permissions rights = asked.rights();
      // The handler refuses a request without a group.
      String groupId = group.apply(asked.request());
      return groupId == null || rights.authorize(operation, GROUP, groupId)
          ? asked
              .handler()
              .handle(
                  asked.request(),
                  asked.context().seeing(topic -> rights.authorize(Operation.READ, TOPIC, topic)))
          : asked.refuse(ERROR);
    };
  }

  static Reply heartbeat(Guard.Call<ShareGroupHeartbeatRequest> asked)
      throws IOException, InterruptedException {
    if (!asked.rights().authorize(Operation.READ, GROUP, asked.request().groupId())) {
      return asked.refuse(ERROR);
    }
    List<String> topics =
        Objects.requireNonNullElse(asked.request().subscribedTopicNames(), List.of());
    return topics.stream()
            .allMatch(topic -> asked.rights().authorize(Operation.DESCRIBE, TOPIC, topic))
        ? asked.pass()
        : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  /// A group is hidden from clients that may not describe the topics that it consumes.
  static Reply describe(Guard.Call<ShareGroupDescribeRequest> asked)
      throws IOException, InterruptedException {
    ShareGroupDescribeRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(
                request.groupIds(), group -> rights.authorize(Operation.DESCRIBE, GROUP, group)),
            part -> request.toBuilder().groupIds(part).build(),
            group -> ShareGroupDescribeHandler.failed(group, ERROR),
            ShareGroupDescribeResponse.class,
            (described, refused) ->
                described.toBuilder().groups(Split.joined(described.groups(), refused)).build())
        .map(
            response -> {
              ShareGroupDescribeResponse described = (ShareGroupDescribeResponse) response;
              return described.toBuilder()
                  .groups(
                      described.groups().stream().map(group -> asVisible(group, rights)).toList())
                  .build();
            });
  }

  private static ShareGroupDescribeResponse.DescribedGroup asVisible(
      ShareGroupDescribeResponse.DescribedGroup group, Permissions rights) {
    boolean isVisible =
        group.members().stream()
            .flatMap(
                member ->
                    Stream.concat(
                        member.subscribedTopicNames().stream(),
                        member.assignment().topicPartitions().stream()
                            .map(topic -> topic.topicName())))
            .allMatch(topic -> rights.allows(Operation.DESCRIBE, TOPIC, topic));
    return isVisible
        ? group.toBuilder()
            .authorizedOperations(
                rights.authorizedOperations(group.authorizedOperations(), GROUP, group.groupId()))
            .build()
        : ShareGroupDescribeHandler.failed(group.groupId(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  static Reply describeOffsets(Guard.Call<DescribeShareGroupOffsetsRequest> asked)
      throws IOException, InterruptedException {
    var groups =
        Split.of(
            asked.request().groups(),
            group -> asked.rights().authorize(Operation.DESCRIBE, GROUP, group.groupId()));
    var refused =
        groups.refused().stream()
            .map(group -> DescribeShareGroupOffsetsHandler.failed(group.groupId(), ERROR))
            .toList();
    return asked
        .passWithKnownTopics(asked.request().toBuilder().groups(groups.allowed()).build())
        .map(
            response -> {
              DescribeShareGroupOffsetsResponse described =
                  (DescribeShareGroupOffsetsResponse) response;
              return described.toBuilder()
                  .groups(Split.joined(described.groups(), refused))
                  .build();
            });
  }

  /// The key of a record is shown only to clients that may read its topic.
  Reply describeQueue(Guard.Call<DescribeQueueRequest> asked)
      throws IOException, InterruptedException {
    if (!asked.rights().authorize(Operation.DESCRIBE, GROUP, asked.request().groupId())) {
      return asked.refuse(ERROR);
    }
    return asked
        .passWithKnownTopics()
        .map(
            response -> {
              DescribeQueueResponse described = (DescribeQueueResponse) response;
              return described.toBuilder()
                  .partitions(
                      described.partitions().stream()
                          .map(queue -> withReadableKey(queue, asked.rights()))
                          .toList())
                  .build();
            });
  }

  private DescribeQueueResponse.DescribedQueue withReadableKey(
      DescribeQueueResponse.DescribedQueue queue, Permissions rights) {
    DescribeQueueResponse.QueueBlocker blocker = queue.blocker();
    String topic = ids.name(null, queue.topicId());
    return blocker == null || (topic != null && rights.allows(Operation.READ, TOPIC, topic))
        ? queue
        : queue.toBuilder().blocker(blocker.toBuilder().key(null).build()).build();
  }
}
