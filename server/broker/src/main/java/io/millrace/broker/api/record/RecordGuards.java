package io.millrace.broker.api.record;

import static io.millrace.listeners.access.ResourceType.TOPIC;
import static io.millrace.listeners.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.broker.api.TopicIds;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Followers;
import io.millrace.listeners.request.RecordRefusals;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsResponse;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.DescribeProducersRequest;
import io.millrace.protocol.message.DescribeProducersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Authorizes access to the records of topics.
public record RecordGuards(TopicIds ids) {
  private static final ErrorCode ERROR = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  private static final short ACKS_NONE = 0;

  /// The session epoch of a fetch that wants no session (KIP-227). Epochs above 0 continue a
  /// session.
  private static final int NO_SESSION = -1;

  /// Unknown topic ids pass; the handler reports them.
  private boolean may(Permissions rights, Operation operation, String given, Uuid id) {
    @Nullable String name = ids.name(given, id);
    return name == null || rights.authorize(operation, TOPIC, name);
  }

  Reply produce(Guard.Call<ProduceRequest> asked) throws IOException, InterruptedException {
    ProduceRequest request = asked.request();
    String transaction = request.transactionalId();
    boolean isOwn =
        transaction == null
            || asked.rights().authorize(Operation.WRITE, TRANSACTIONAL_ID, transaction);
    ErrorCode error = isOwn ? ERROR : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    Split<ProduceRequest.TopicProduceData> topics =
        Split.of(
            request.topicData(),
            topic -> isOwn && may(asked.rights(), Operation.WRITE, topic.name(), topic.topicId()));
    Reply reply =
        asked.passAllowed(
            topics,
            part -> request.toBuilder().topicData(part).build(),
            topic -> RecordRefusals.of(topic, error),
            ProduceResponse.class,
            (done, refused) ->
                done.toBuilder().responses(Split.joined(done.responses(), refused)).build());
    return request.acks() == ACKS_NONE && !topics.isWhole()
        ? new Reply.Close("it may not write to a topic, and expects no response")
        : reply;
  }

  /// A replica fetch can read everything, so its sender must be a node.
  ///
  /// A session remembers partitions that later fetches omit, while ACLs may change. So a denied
  /// partition never enters a session: the client continues without one, and names the partition
  /// again.
  public Reply fetch(Guard.Call<FetchRequest> asked) throws IOException, InterruptedException {
    FetchRequest request = asked.request();
    if (Followers.idOf(request) >= 0) {
      return asked.passWithCluster(Operation.CLUSTER_ACTION);
    }
    Split<FetchRequest.FetchTopic> topics =
        Split.of(
            request.topics(),
            topic -> may(asked.rights(), Operation.READ, topic.topic(), topic.topicId()));
    if (request.sessionEpoch() > 0) {
      return topics.isWhole()
          ? asked.pass().map(response -> onlyReadable((FetchResponse) response, asked.rights()))
          : new Reply.Now(endOfSession());
    }
    return asked.passAllowed(
        topics,
        part -> request.toBuilder().topics(part).maxWaitMs(0).sessionEpoch(NO_SESSION).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        FetchResponse.class,
        (fetched, refused) ->
            fetched.errorCode() == ErrorCode.NONE.code()
                ? fetched.toBuilder().responses(Split.joined(fetched.responses(), refused)).build()
                : fetched);
  }

  /// Returns the response, or ends the session if the client may no longer read one of its topics.
  private FetchResponse onlyReadable(FetchResponse response, Permissions rights) {
    boolean isReadable =
        response.responses().stream()
            .allMatch(topic -> may(rights, Operation.READ, topic.topic(), topic.topicId()));
    if (isReadable) {
      return response;
    }
    response.close();
    return endOfSession();
  }

  /// After this error, clients close their session and send a full fetch.
  private static FetchResponse endOfSession() {
    return FetchResponse.builder().errorCode(ErrorCode.INVALID_FETCH_SESSION_EPOCH.code()).build();
  }

  Reply listOffsets(Guard.Call<ListOffsetsRequest> asked) throws IOException, InterruptedException {
    ListOffsetsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.DESCRIBE, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        ListOffsetsResponse.class,
        (found, refused) ->
            found.toBuilder().topics(Split.joined(found.topics(), refused)).build());
  }

  Reply deleteRecords(Guard.Call<DeleteRecordsRequest> asked)
      throws IOException, InterruptedException {
    DeleteRecordsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.DELETE, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        DeleteRecordsResponse.class,
        (found, refused) ->
            found.toBuilder().topics(Split.joined(found.topics(), refused)).build());
  }

  Reply offsetForLeaderEpoch(Guard.Call<OffsetForLeaderEpochRequest> asked)
      throws IOException, InterruptedException {
    if (asked.rights().allowsOnCluster(Operation.CLUSTER_ACTION)) {
      return asked.pass();
    }
    OffsetForLeaderEpochRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.DESCRIBE, TOPIC, topic.topic())),
        part -> request.toBuilder().topics(part).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        OffsetForLeaderEpochResponse.class,
        (found, refused) ->
            found.toBuilder().topics(Split.joined(found.topics(), refused)).build());
  }

  Reply describeBacklog(Guard.Call<DescribeBacklogRequest> asked)
      throws IOException, InterruptedException {
    DescribeBacklogRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.DESCRIBE, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        DescribeBacklogResponse.class,
        (found, refused) ->
            found.toBuilder().topics(Split.joined(found.topics(), refused)).build());
  }

  Reply describeProducers(Guard.Call<DescribeProducersRequest> asked)
      throws IOException, InterruptedException {
    DescribeProducersRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.topics(),
            topic -> asked.rights().authorize(Operation.READ, TOPIC, topic.name())),
        part -> request.toBuilder().topics(part).build(),
        topic -> RecordRefusals.of(topic, ERROR),
        DescribeProducersResponse.class,
        (found, refused) ->
            found.toBuilder().topics(Split.joined(found.topics(), refused)).build());
  }
}
