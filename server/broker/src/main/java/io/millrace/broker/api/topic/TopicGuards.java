package io.millrace.broker.api.topic;

import static io.millrace.listeners.access.ResourceType.TOPIC;

import io.millrace.broker.api.TopicIds;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.TopicRefusals;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Authorizes the topic APIs. A client that may not describe a topic does not learn whether it
/// exists.
///
/// @param areAutomatic whether topics are auto-created when clients ask for them
public record TopicGuards(TopicIds ids, boolean areAutomatic) {
  private static final ErrorCode ERROR = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

  public Reply metadata(Guard.Call<MetadataRequest> asked)
      throws IOException, InterruptedException {
    MetadataRequest request = asked.request();
    Permissions rights = asked.rights();
    List<MetadataRequestTopic> named = request.topics();
    if (named == null || (named.isEmpty() && asked.version() == 0)) {
      return asked.pass().map(response -> onlyKnown((MetadataResponse) response, rights));
    }
    Split<MetadataRequestTopic> topics =
        Split.of(
            named,
            topic -> mayAskFor(topic, areAutomatic && request.allowAutoTopicCreation(), rights));
    // In version 0 an empty list would ask for all topics.
    RequestContext context =
        new RequestContext(
            (short) Math.max(1, asked.version()),
            asked.context().clientId(),
            asked.context().caller());
    MetadataRequest allowed =
        topics.isWhole() ? request : request.toBuilder().topics(topics.allowed()).build();
    return asked
        .handler()
        .handle(allowed, context)
        .map(
            response -> {
              MetadataResponse known = onlyKnown((MetadataResponse) response, rights);
              return known.toBuilder()
                  .topics(
                      Split.joined(
                          known.topics(),
                          topics.refused().stream().map(TopicGuards::refused).toList()))
                  .build();
            });
  }

  /// @param mayCreate whether a missing topic is auto-created
  private boolean mayAskFor(MetadataRequestTopic topic, boolean mayCreate, Permissions rights) {
    @Nullable String name =
        topic.topicId().isZero() ? topic.name() : ids.name(null, topic.topicId());
    if (name == null) {
      return true;
    }
    boolean isThere = ids.metadata().committed().topic(name).isPresent();
    return rights.authorize(Operation.DESCRIBE, TOPIC, name)
        && (isThere || !mayCreate || mayCreate(rights, name));
  }

  private static boolean mayCreate(Permissions rights, String topic) {
    return rights.allowsOnCluster(Operation.CREATE)
        || rights.authorize(Operation.CREATE, TOPIC, topic);
  }

  private static MetadataResponseTopic refused(MetadataRequestTopic topic) {
    return MetadataResponseTopic.builder()
        .name(topic.name())
        .topicId(topic.topicId())
        .errorCode(ERROR.code())
        .build();
  }

  private static MetadataResponse onlyKnown(MetadataResponse response, Permissions rights) {
    return response.toBuilder()
        .topics(
            response.topics().stream()
                .filter(
                    topic ->
                        topic.name() == null
                            || rights.allows(Operation.DESCRIBE, TOPIC, topic.name()))
                .map(topic -> withRights(topic, rights))
                .toList())
        .clusterAuthorizedOperations(
            rights.authorizedClusterOperations(response.clusterAuthorizedOperations()))
        .build();
  }

  private static MetadataResponseTopic withRights(MetadataResponseTopic topic, Permissions rights) {
    return topic.name() == null || topic.topicAuthorizedOperations() < 0
        ? topic
        : topic.toBuilder()
            .topicAuthorizedOperations(
                rights.authorizedOperations(topic.topicAuthorizedOperations(), TOPIC, topic.name()))
            .build();
  }

  public Reply describePartitions(Guard.Call<DescribeTopicPartitionsRequest> asked)
      throws IOException, InterruptedException {
    DescribeTopicPartitionsRequest request = asked.request();
    Permissions rights = asked.rights();
    Split<DescribeTopicPartitionsRequest.TopicRequest> topics =
        Split.of(
            request.topics(), topic -> rights.authorize(Operation.DESCRIBE, TOPIC, topic.name()));
    List<DescribeTopicPartitionsResponseTopic> refused =
        topics.refused().stream()
            .map(
                topic ->
                    DescribeTopicPartitionsResponseTopic.builder()
                        .name(topic.name())
                        .errorCode(ERROR.code())
                        .build())
            .toList();
    if (topics.allowed().isEmpty() && !topics.isWhole()) {
      return new Reply.Now(DescribeTopicPartitionsResponse.builder().topics(refused).build());
    }
    return asked
        .passWithKnownTopics(request.toBuilder().topics(topics.allowed()).build())
        .map(
            response -> {
              DescribeTopicPartitionsResponse page = (DescribeTopicPartitionsResponse) response;
              return page.toBuilder()
                  .topics(
                      Split.joined(
                          page.topics().stream().map(topic -> withRights(topic, rights)).toList(),
                          refused))
                  .build();
            });
  }

  private static DescribeTopicPartitionsResponseTopic withRights(
      DescribeTopicPartitionsResponseTopic topic, Permissions rights) {
    return topic.toBuilder()
        .topicAuthorizedOperations(
            rights.authorizedOperations(
                topic.topicAuthorizedOperations(), TOPIC, String.valueOf(topic.name())))
        .build();
  }

  Reply create(Guard.Call<CreateTopicsRequest> asked) throws IOException, InterruptedException {
    CreateTopicsRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(request.topics(), topic -> mayCreate(rights, topic.name())),
            part -> request.toBuilder().topics(part).build(),
            topic -> TopicRefusals.of(topic, ERROR),
            CreateTopicsResponse.class,
            (created, refused) ->
                created.toBuilder().topics(Split.joined(created.topics(), refused)).build())
        .map(response -> onlyKnown((CreateTopicsResponse) response, rights));
  }

  private static CreateTopicsResponse onlyKnown(CreateTopicsResponse response, Permissions rights) {
    return response.toBuilder()
        .topics(
            response.topics().stream()
                .map(
                    topic ->
                        topic.errorCode() != ErrorCode.NONE.code()
                                || rights.allows(Operation.DESCRIBE_CONFIGS, TOPIC, topic.name())
                            ? topic
                            : withoutSettings(topic))
                .toList())
        .build();
  }

  private static CreatableTopicResult withoutSettings(CreatableTopicResult topic) {
    return topic.toBuilder()
        .topicConfigErrorCode(ERROR.code())
        .numPartitions(-1)
        .replicationFactor((short) -1)
        .configs(null)
        .build();
  }

  /// DELETE on the cluster allows deleting any topic.
  public Reply delete(Guard.Call<DeleteTopicsRequest> asked)
      throws IOException, InterruptedException {
    DeleteTopicsRequest request = asked.request();
    Permissions rights = asked.rights();
    if (rights.allowsOnCluster(Operation.DELETE)) {
      return asked.pass();
    }
    List<DeletableTopicResult> refused = new ArrayList<>();
    List<DeleteTopicState> topics = new ArrayList<>();
    for (DeleteTopicState topic : request.topics()) {
      deletionRefusal(topic, rights).ifPresentOrElse(refused::add, () -> topics.add(topic));
    }
    List<String> names = new ArrayList<>();
    for (String name : request.topicNames()) {
      deletionRefusal(name, rights).ifPresentOrElse(refused::add, () -> names.add(name));
    }
    return asked
        .pass(request.toBuilder().topics(topics).topicNames(names).build())
        .map(
            response -> {
              DeleteTopicsResponse deleted = (DeleteTopicsResponse) response;
              return deleted.toBuilder()
                  .responses(Split.joined(deleted.responses(), refused))
                  .build();
            });
  }

  private Optional<DeletableTopicResult> deletionRefusal(
      DeleteTopicState topic, Permissions rights) {
    @Nullable String given = topic.name();
    Uuid id = topic.topicId();
    if ((given == null) == id.isZero()) {
      return Optional.empty(); // neither or both, which the handler rejects
    }
    if (given != null) {
      return deletionRefusal(given, rights);
    }
    @Nullable String name = ids.name(null, id);
    if (name == null) {
      // The controller may know the id already, and would delete the topic unchecked.
      return Optional.of(TopicRefusals.ofDeletion(null, id, ErrorCode.UNKNOWN_TOPIC_ID));
    }
    @Nullable String shown = rights.allows(Operation.DESCRIBE, TOPIC, name) ? name : null;
    return rights.authorize(Operation.DELETE, TOPIC, name)
        ? Optional.empty()
        : Optional.of(TopicRefusals.ofDeletion(shown, id, ERROR));
  }

  /// Only a client that may describe a topic learns that it is missing.
  private Optional<DeletableTopicResult> deletionRefusal(String name, Permissions rights) {
    boolean isMissing = ids.metadata().committed().topic(name).isEmpty();
    if (isMissing
        && !rights.allows(Operation.DELETE, TOPIC, name)
        && rights.allows(Operation.DESCRIBE, TOPIC, name)) {
      return Optional.of(
          TopicRefusals.ofDeletion(name, Uuid.ZERO, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
    return rights.authorize(Operation.DELETE, TOPIC, name)
            && rights.authorize(Operation.DESCRIBE, TOPIC, name)
        ? Optional.empty()
        : Optional.of(TopicRefusals.ofDeletion(name, Uuid.ZERO, ERROR));
  }

  Reply createPartitions(Guard.Call<CreatePartitionsRequest> asked)
      throws IOException, InterruptedException {
    CreatePartitionsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.ALTER, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic -> TopicRefusals.of(topic, ERROR),
        CreatePartitionsResponse.class,
        (grown, refused) ->
            grown.toBuilder().results(Split.joined(grown.results(), refused)).build());
  }
}
