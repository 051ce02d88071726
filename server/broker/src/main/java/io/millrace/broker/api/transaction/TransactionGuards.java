package io.millrace.broker.api.transaction;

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
import io.millrace.protocol.message.AddOffsetsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.DescribeTransactionsResponse;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitResponse;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Authorizes requests about producer ids and transactions.
record TransactionGuards(TopicIds ids) {
  private static final ErrorCode ERROR = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  private static final short FIRST_OF_BROKERS = 4;

  /// WRITE on any topic is enough for an idempotent producer (KIP-679).
  static Reply initProducerId(Guard.Call<InitProducerIdRequest> asked)
      throws IOException, InterruptedException {
    String id = asked.request().transactionalId();
    if (id != null) {
      return asked.rights().authorize(Operation.WRITE, TRANSACTIONAL_ID, id)
          ? asked.pass()
          : asked.refuse(ERROR);
    }
    return asked.rights().allowsOnAny(Operation.WRITE, TOPIC)
        ? asked.pass()
        : asked.passWithCluster(Operation.IDEMPOTENT_WRITE);
  }

  /// Clients send versions up to 3; only brokers send later ones.
  static Reply addPartitions(Guard.Call<AddPartitionsToTxnRequest> asked)
      throws IOException, InterruptedException {
    if (asked.version() >= FIRST_OF_BROKERS) {
      return asked.passWithCluster(Operation.CLUSTER_ACTION);
    }
    AddPartitionsToTxnRequest request = asked.request();
    if (!asked
        .rights()
        .authorize(Operation.WRITE, TRANSACTIONAL_ID, request.v3AndBelowTransactionalId())) {
      return refused(request, _ -> ERROR);
    }
    Split<AddPartitionsToTxnTopic> topics =
        Split.of(
            request.v3AndBelowTopics(),
            topic -> asked.rights().authorize(Operation.WRITE, TOPIC, topic.name()));
    return topics.isWhole()
        ? asked.pass()
        : refused(
            request,
            topic ->
                topics.refused().contains(topic)
                    ? ErrorCode.TOPIC_AUTHORIZATION_FAILED
                    : ErrorCode.OPERATION_NOT_ATTEMPTED);
  }

  private static Reply refused(
      AddPartitionsToTxnRequest request, Function<AddPartitionsToTxnTopic, ErrorCode> error) {
    return new Reply.Now(
        AddPartitionsToTxnResponse.builder()
            .resultsByTopicV3AndBelow(
                request.v3AndBelowTopics().stream()
                    .map(topic -> refused(topic, error.apply(topic).code()))
                    .toList())
            .build());
  }

  private static AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult refused(
      AddPartitionsToTxnTopic topic, short error) {
    return AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult.builder()
        .name(topic.name())
        .resultsByPartition(
            topic.partitions().stream()
                .map(
                    index ->
                        AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult.builder()
                            .partitionIndex(index)
                            .partitionErrorCode(error)
                            .build())
                .toList())
        .build();
  }

  static Reply addOffsets(Guard.Call<AddOffsetsToTxnRequest> asked)
      throws IOException, InterruptedException {
    AddOffsetsToTxnRequest request = asked.request();
    if (!asked.rights().authorize(Operation.WRITE, TRANSACTIONAL_ID, request.transactionalId())) {
      return asked.refuse(ERROR);
    }
    return asked.rights().authorize(Operation.READ, GROUP, request.groupId())
        ? asked.pass()
        : asked.refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  }

  static Reply end(Guard.Call<EndTxnRequest> asked) throws IOException, InterruptedException {
    return asked
            .rights()
            .authorize(Operation.WRITE, TRANSACTIONAL_ID, asked.request().transactionalId())
        ? asked.pass()
        : asked.refuse(ERROR);
  }

  Reply commitOffsets(Guard.Call<TxnOffsetCommitRequest> asked)
      throws IOException, InterruptedException {
    TxnOffsetCommitRequest request = asked.request();
    Permissions rights = asked.rights();
    if (!rights.authorize(Operation.WRITE, TRANSACTIONAL_ID, request.transactionalId())) {
      return new Reply.Now(OffsetCommits.failed(request, ERROR));
    }
    if (!rights.authorize(Operation.READ, GROUP, request.groupId())) {
      return new Reply.Now(OffsetCommits.failed(request, ErrorCode.GROUP_AUTHORIZATION_FAILED));
    }
    Split<TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic> topics =
        Split.of(
            request.topics(),
            topic -> {
              @Nullable String name = ids.name(topic.name(), topic.topicId());
              return name == null || rights.authorize(Operation.READ, TOPIC, name);
            });
    return asked.passAllowed(
        topics,
        part -> request.toBuilder().topics(part).build(),
        topic -> OffsetCommits.failed(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
        TxnOffsetCommitResponse.class,
        (done, refused) -> done.toBuilder().topics(Split.joined(done.topics(), refused)).build());
  }

  static Reply describe(Guard.Call<DescribeTransactionsRequest> asked)
      throws IOException, InterruptedException {
    DescribeTransactionsRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(
                request.transactionalIds(),
                id -> rights.authorize(Operation.DESCRIBE, TRANSACTIONAL_ID, id)),
            part -> request.toBuilder().transactionalIds(part).build(),
            id ->
                DescribeTransactionsResponse.TransactionState.builder()
                    .transactionalId(id)
                    .errorCode(ERROR.code())
                    .build(),
            DescribeTransactionsResponse.class,
            (described, refused) ->
                described.toBuilder()
                    .transactionStates(Split.joined(described.transactionStates(), refused))
                    .build())
        .map(
            response -> {
              DescribeTransactionsResponse described = (DescribeTransactionsResponse) response;
              return described.toBuilder()
                  .transactionStates(
                      described.transactionStates().stream()
                          .map(state -> onlyKnown(state, rights))
                          .toList())
                  .build();
            });
  }

  private static DescribeTransactionsResponse.TransactionState onlyKnown(
      DescribeTransactionsResponse.TransactionState state, Permissions rights) {
    return state.toBuilder()
        .topics(
            state.topics().stream()
                .filter(topic -> rights.allows(Operation.DESCRIBE, TOPIC, topic.topic()))
                .toList())
        .build();
  }

  static Reply list(Guard.Call<ListTransactionsRequest> asked)
      throws IOException, InterruptedException {
    return asked
        .pass()
        .map(
            response -> {
              ListTransactionsResponse listed = (ListTransactionsResponse) response;
              return listed.toBuilder()
                  .transactionStates(
                      listed.transactionStates().stream()
                          .filter(
                              state ->
                                  asked
                                      .rights()
                                      .allows(
                                          Operation.DESCRIBE,
                                          TRANSACTIONAL_ID,
                                          state.transactionalId()))
                          .toList())
                  .build();
            });
  }
}
