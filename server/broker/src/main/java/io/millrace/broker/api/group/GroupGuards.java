package io.millrace.broker.api.group;

import static io.millrace.listeners.access.ResourceType.GROUP;
import static io.millrace.listeners.access.ResourceType.TOPIC;
import static io.millrace.listeners.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.broker.api.TopicIds;
import io.millrace.coordinator.group.offset.OffsetCommits;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteGroupsResponse;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetDeleteResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Authorizes requests about groups and their offsets.
record GroupGuards(TopicIds ids) {
  private static final ErrorCode ERROR = ErrorCode.GROUP_AUTHORIZATION_FAILED;
  private static final short TOPIC_ERROR = ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
  private static final short FIRST_FETCH_OF_GROUPS = 8;
  private static final short FIRST_FIND_WITH_KEYS = 4;

  /// Members need READ on their group.
  static <Q extends ApiMessage> Guard<Q> member(Function<Q, String> group) {
    return group(Operation.READ, group);
  }

  /// Passes a request if its sender is allowed the operation on the group that it names.
  static <Q extends ApiMessage> Guard<Q> group(Operation operation, Function<Q, String> group) {
    return asked ->
        asked.rights().authorize(operation, GROUP, group.apply(asked.request()))
            ? asked.pass()
            : asked.refuse(ERROR);
  }

  static Reply join(Guard.Call<JoinGroupRequest> asked) throws IOException, InterruptedException {
    return asked.rights().authorize(Operation.READ, GROUP, asked.request().groupId())
        ? asked.passWithKnownTopics()
        : asked.refuse(ERROR);
  }

  static Reply consumerHeartbeat(Guard.Call<ConsumerGroupHeartbeatRequest> asked)
      throws IOException, InterruptedException {
    if (!asked.rights().authorize(Operation.READ, GROUP, asked.request().groupId())) {
      return asked.refuse(ERROR);
    }
    @Nullable List<String> topics = asked.request().subscribedTopicNames();
    boolean mayKnow =
        topics == null
            || topics.stream()
                .allMatch(topic -> asked.rights().authorize(Operation.DESCRIBE, TOPIC, topic));
    return mayKnow
        ? asked.passWithKnownTopics()
        : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  static Reply describe(Guard.Call<DescribeGroupsRequest> asked)
      throws IOException, InterruptedException {
    DescribeGroupsRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(request.groups(), group -> rights.authorize(Operation.DESCRIBE, GROUP, group)),
            part -> request.toBuilder().groups(part).build(),
            group ->
                DescribeGroupsResponse.DescribedGroup.builder()
                    .groupId(group)
                    .errorCode(ERROR.code())
                    .build(),
            DescribeGroupsResponse.class,
            (described, refused) ->
                described.toBuilder().groups(Split.joined(described.groups(), refused)).build())
        .map(response -> withRights((DescribeGroupsResponse) response, rights));
  }

  private static DescribeGroupsResponse withRights(
      DescribeGroupsResponse response, Permissions rights) {
    return response.toBuilder()
        .groups(
            response.groups().stream()
                .map(
                    group ->
                        group.toBuilder()
                            .authorizedOperations(
                                rights.authorizedOperations(
                                    group.authorizedOperations(), GROUP, group.groupId()))
                            .build())
                .toList())
        .build();
  }

  /// A group is hidden from clients that may not describe the topics that it consumes.
  static Reply describeConsumers(Guard.Call<ConsumerGroupDescribeRequest> asked)
      throws IOException, InterruptedException {
    ConsumerGroupDescribeRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(
                request.groupIds(), group -> rights.authorize(Operation.DESCRIBE, GROUP, group)),
            part -> request.toBuilder().groupIds(part).build(),
            group -> refused(group, ERROR),
            ConsumerGroupDescribeResponse.class,
            (described, refused) ->
                described.toBuilder().groups(Split.joined(described.groups(), refused)).build())
        .map(
            response -> {
              ConsumerGroupDescribeResponse described = (ConsumerGroupDescribeResponse) response;
              return described.toBuilder()
                  .groups(described.groups().stream().map(group -> asKnown(group, rights)).toList())
                  .build();
            });
  }

  private static ConsumerGroupDescribeResponse.DescribedGroup asKnown(
      ConsumerGroupDescribeResponse.DescribedGroup group, Permissions rights) {
    boolean mayKnow =
        group.members().stream()
            .allMatch(
                member ->
                    member.subscribedTopicNames().stream()
                            .allMatch(topic -> rights.allows(Operation.DESCRIBE, TOPIC, topic))
                        && isKnown(member.assignment(), rights)
                        && isKnown(member.targetAssignment(), rights));
    return mayKnow
        ? group.toBuilder()
            .authorizedOperations(
                rights.authorizedOperations(group.authorizedOperations(), GROUP, group.groupId()))
            .build()
        : refused(group.groupId(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  private static boolean isKnown(
      ConsumerGroupDescribeResponse.Assignment assignment, Permissions rights) {
    return assignment.topicPartitions().stream()
        .allMatch(topic -> rights.allows(Operation.DESCRIBE, TOPIC, topic.topicName()));
  }

  private static ConsumerGroupDescribeResponse.DescribedGroup refused(
      String group, ErrorCode error) {
    return ConsumerGroupDescribeResponse.DescribedGroup.builder()
        .groupId(group)
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }

  static Reply list(Guard.Call<ListGroupsRequest> asked) throws IOException, InterruptedException {
    Permissions rights = asked.rights();
    if (rights.allowsOnCluster(Operation.DESCRIBE)) {
      return asked.pass();
    }
    return asked
        .pass()
        .map(
            response -> {
              ListGroupsResponse listed = (ListGroupsResponse) response;
              return listed.toBuilder()
                  .groups(
                      listed.groups().stream()
                          .filter(
                              group -> rights.allows(Operation.DESCRIBE, GROUP, group.groupId()))
                          .toList())
                  .build();
            });
  }

  static Reply delete(Guard.Call<DeleteGroupsRequest> asked)
      throws IOException, InterruptedException {
    DeleteGroupsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.groupsNames(),
            group -> asked.rights().authorize(Operation.DELETE, GROUP, group)),
        part -> request.toBuilder().groupsNames(part).build(),
        group ->
            DeleteGroupsResponse.DeletableGroupResult.builder()
                .groupId(group)
                .errorCode(ERROR.code())
                .errorMessage(ERROR.message())
                .build(),
        DeleteGroupsResponse.class,
        (deleted, refused) ->
            deleted.toBuilder().results(Split.joined(deleted.results(), refused)).build());
  }

  static Reply deleteOffsets(Guard.Call<OffsetDeleteRequest> asked)
      throws IOException, InterruptedException {
    OffsetDeleteRequest request = asked.request();
    if (!asked.rights().authorize(Operation.DELETE, GROUP, request.groupId())) {
      return asked.refuse(ERROR);
    }
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.READ, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic ->
            OffsetDeleteResponse.OffsetDeleteResponseTopic.builder()
                .name(topic.name())
                .partitions(
                    topic.partitions().stream()
                        .map(
                            partition ->
                                OffsetDeleteResponse.OffsetDeleteResponsePartition.builder()
                                    .partitionIndex(partition.partitionIndex())
                                    .errorCode(TOPIC_ERROR)
                                    .build())
                        .toList())
                .build(),
        OffsetDeleteResponse.class,
        (deleted, refused) ->
            deleted.toBuilder().topics(Split.joined(deleted.topics(), refused)).build());
  }

  Reply commit(Guard.Call<OffsetCommitRequest> asked) throws IOException, InterruptedException {
    OffsetCommitRequest request = asked.request();
    if (!asked.rights().authorize(Operation.READ, GROUP, request.groupId())) {
      return new Reply.Now(OffsetCommits.failed(request, ERROR));
    }
    Split<OffsetCommitRequest.OffsetCommitRequestTopic> topics =
        Split.of(
            request.topics(),
            topic -> may(asked.rights(), Operation.READ, ids.name(topic.name(), topic.topicId())));
    return asked.passAllowed(
        topics,
        part -> request.toBuilder().topics(part).build(),
        topic -> OffsetCommits.failed(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
        OffsetCommitResponse.class,
        (done, refused) -> done.toBuilder().topics(Split.joined(done.topics(), refused)).build());
  }

  private static boolean may(Permissions rights, Operation operation, @Nullable String topic) {
    return topic == null || rights.authorize(operation, TOPIC, topic);
  }

  /// Removes unauthorized topics from the response. One that was requested by name gets an error.
  Reply fetch(Guard.Call<OffsetFetchRequest> asked) throws IOException, InterruptedException {
    OffsetFetchRequest request = asked.request();
    Permissions rights = asked.rights();
    if (asked.version() < FIRST_FETCH_OF_GROUPS) {
      return rights.authorize(Operation.DESCRIBE, GROUP, request.groupId())
          ? asked
              .pass()
              .map(
                  response ->
                      onlyKnown((OffsetFetchResponse) response, rights, request.topics() == null))
          : asked.refuse(ERROR, OffsetFetchHandler::failedPartitions);
    }
    return asked
        .passAllowed(
            Split.of(
                request.groups(),
                group -> rights.authorize(Operation.DESCRIBE, GROUP, group.groupId())),
            part -> request.toBuilder().groups(part).build(),
            group ->
                OffsetFetchResponse.OffsetFetchResponseGroup.builder()
                    .groupId(group.groupId())
                    .errorCode(ERROR.code())
                    .build(),
            OffsetFetchResponse.class,
            (found, refused) ->
                found.toBuilder().groups(Split.joined(found.groups(), refused)).build())
        .map(
            response -> {
              OffsetFetchResponse found = (OffsetFetchResponse) response;
              return found.toBuilder()
                  .groups(
                      found.groups().stream()
                          .map(group -> onlyKnown(group, rights, isForAll(request, group)))
                          .toList())
                  .build();
            });
  }

  private static boolean isForAll(
      OffsetFetchRequest request, OffsetFetchResponse.OffsetFetchResponseGroup answered) {
    return request.groups().stream()
        .anyMatch(group -> group.groupId().equals(answered.groupId()) && group.topics() == null);
  }

  private OffsetFetchResponse.OffsetFetchResponseGroup onlyKnown(
      OffsetFetchResponse.OffsetFetchResponseGroup group, Permissions rights, boolean isForAll) {
    return group.toBuilder()
        .topics(
            group.topics().stream()
                .filter(topic -> !isForAll || isKnown(topic, rights))
                .map(topic -> isKnown(topic, rights) ? topic : refused(topic))
                .toList())
        .build();
  }

  private boolean isKnown(OffsetFetchResponse.OffsetFetchResponseTopics topic, Permissions rights) {
    @Nullable String name = ids.name(topic.name(), topic.topicId());
    return name == null || rights.allows(Operation.DESCRIBE, TOPIC, name);
  }

  private static OffsetFetchResponse.OffsetFetchResponseTopics refused(
      OffsetFetchResponse.OffsetFetchResponseTopics topic) {
    return topic.toBuilder()
        .partitions(
            topic.partitions().stream()
                .map(
                    partition ->
                        OffsetFetchResponse.OffsetFetchResponsePartitions.builder()
                            .partitionIndex(partition.partitionIndex())
                            .committedOffset(-1)
                            .metadata("")
                            .errorCode(TOPIC_ERROR)
                            .build())
                .toList())
        .build();
  }

  private static OffsetFetchResponse onlyKnown(
      OffsetFetchResponse response, Permissions rights, boolean isForAll) {
    return response.toBuilder()
        .topics(
            response.topics().stream()
                .filter(
                    topic -> !isForAll || rights.allows(Operation.DESCRIBE, TOPIC, topic.name()))
                .map(
                    topic ->
                        rights.allows(Operation.DESCRIBE, TOPIC, topic.name())
                            ? topic
                            : refused(topic))
                .toList())
        .build();
  }

  private static OffsetFetchResponse.OffsetFetchResponseTopic refused(
      OffsetFetchResponse.OffsetFetchResponseTopic topic) {
    return topic.toBuilder()
        .partitions(
            topic.partitions().stream()
                .map(
                    partition ->
                        OffsetFetchResponse.OffsetFetchResponsePartition.builder()
                            .partitionIndex(partition.partitionIndex())
                            .committedOffset(-1)
                            .metadata("")
                            .errorCode(TOPIC_ERROR)
                            .build())
                .toList())
        .build();
  }

  static Reply findCoordinator(Guard.Call<FindCoordinatorRequest> asked)
      throws IOException, InterruptedException {
    FindCoordinatorRequest request = asked.request();
    boolean isTransaction = CoordinatorType.TRANSACTION.hasId(request.keyType());
    boolean isShare = CoordinatorType.SHARE.hasId(request.keyType());
    ErrorCode error =
        isShare
            ? ErrorCode.CLUSTER_AUTHORIZATION_FAILED
            : isTransaction ? ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : ERROR;
    Split<String> keys =
        Split.of(
            asked.version() < FIRST_FIND_WITH_KEYS
                ? List.of(request.key())
                : request.coordinatorKeys(),
            key ->
                isShare
                    ? asked.rights().authorizeOnCluster(Operation.CLUSTER_ACTION)
                    : asked
                        .rights()
                        .authorize(
                            Operation.DESCRIBE, isTransaction ? TRANSACTIONAL_ID : GROUP, key));
    if (asked.version() < FIRST_FIND_WITH_KEYS) {
      return keys.isWhole() ? asked.pass() : asked.refuse(error);
    }
    return asked.passAllowed(
        keys,
        part -> request.toBuilder().coordinatorKeys(part).build(),
        key ->
            FindCoordinatorResponse.Coordinator.builder()
                .key(key)
                .nodeId(-1)
                .port(-1)
                .errorCode(error.code())
                .errorMessage(error.message())
                .build(),
        FindCoordinatorResponse.class,
        (found, refused) ->
            found.toBuilder().coordinators(Split.joined(found.coordinators(), refused)).build());
  }
}
