package io.millrace.broker.api.streams;

import io.millrace.coordinator.group.streams.HeartbeatResult;
import io.millrace.coordinator.group.streams.topology.StreamsStatus;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.Status;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Creates the repartition and changelog topics of a streams group, as if the member had sent a
/// CreateTopics request: its ACLs and its quota apply. Each heartbeat tries again until the topics
/// exist, and its response reports the failures.
///
/// @param handler the handler of CreateTopics as clients reach it
record InternalTopics(Supplier<ApiHandler<ApiMessage>> handler) {
  /// How long a heartbeat waits for the controller. Its group has no tasks meanwhile.
  private static final int TIMEOUT_MS = 2_000;

  /// The controller creates no more with one request. The rest follows with the next heartbeats.
  private static final int MAX_PARTITIONS = 10_000;

  /// Creates the missing topics, and returns the response to the heartbeat.
  StreamsGroupHeartbeatResponse create(HeartbeatResult result, RequestContext member)
      throws IOException, InterruptedException {
    StreamsGroupHeartbeatResponse response = result.response();
    List<Status> statuses = response.status();
    List<String> failures =
        result.missingTopics().isEmpty()
            ? List.of()
            : failures(firstOf(result.missingTopics()), member);
    if (failures.isEmpty() || statuses == null) {
      return response;
    }
    String detail = " Cannot create " + StreamsStatus.firstOf(failures) + ".";
    StreamsStatus missing = StreamsStatus.MISSING_INTERNAL_TOPICS;
    return response.toBuilder()
        .status(
            statuses.stream()
                .map(
                    each ->
                        each.statusCode() == missing.code()
                            ? missing.with(each.statusDetail() + detail)
                            : each)
                .toList())
        .build();
  }

  private static List<CreatableTopic> firstOf(List<CreatableTopic> topics) {
    int count = 1;
    long partitions = topics.getFirst().numPartitions();
    while (count < topics.size()
        && partitions + topics.get(count).numPartitions() <= MAX_PARTITIONS) {
      partitions += topics.get(count++).numPartitions();
    }
    return topics.subList(0, count);
  }

  private List<String> failures(List<CreatableTopic> topics, RequestContext member)
      throws IOException, InterruptedException {
    // Without the heartbeat's usage, so that an exhausted quota does not pause the connection.
    RequestContext context =
        new RequestContext(
            ApiKey.CREATE_TOPICS.highestStableVersion(), member.clientId(), member.caller());
    CreateTopicsRequest request =
        CreateTopicsRequest.builder().topics(topics).timeoutMs(TIMEOUT_MS).build();
    ApiMessage response =
        switch (handler.get().handle(request, context)) {
          case Reply.Now now -> now.response();
          case Reply.Later later -> later.answer().await();
          case Reply.Silent _, Reply.Close _ ->
              throw new IOException("no response to CreateTopics");
        };
    try (response) {
      return ((CreateTopicsResponse) response)
          .topics().stream()
              .filter(
                  topic ->
                      topic.errorCode() != ErrorCode.NONE.code()
                          && topic.errorCode() != ErrorCode.TOPIC_ALREADY_EXISTS.code())
              .map(topic -> topic.name() + " (" + reason(topic) + ")")
              .toList();
    }
  }

  private static String reason(CreatableTopicResult topic) {
    ErrorCode error = ErrorCode.forCode(topic.errorCode());
    if (error == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      return "the member needs an ACL for CREATE on the topic or the cluster";
    } else if (error == ErrorCode.THROTTLING_QUOTA_EXCEEDED) {
      return "the member has exceeded its controller_mutation_rate";
    }
    String message = Objects.requireNonNullElse(topic.errorMessage(), error.message());
    // A message may quote a setting of any length.
    return message.substring(0, Math.min(message.length(), 500));
  }
}
