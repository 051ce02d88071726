package io.millrace.client.internal.produce;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.Durations;
import io.millrace.client.internal.cluster.TopicIdentity;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AddOffsetsToTxnRequest;
import io.millrace.protocol.message.AddOffsetsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import io.millrace.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import io.millrace.protocol.message.TxnOffsetCommitResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Sends transaction requests, and retries each until it gets a definitive response.
///
/// With transaction protocol version 2 (KIP-890), the producer gets a new epoch for each
/// transaction, and partitions and offsets are added implicitly. With version 1 they must be added
/// explicitly first.
final class TransactionCalls {
  private static final int NEWEST_INIT = 5;
  private static final int NEWEST_ADD_PARTITIONS = 3;
  private static final int NEWEST_ADD_OFFSETS = 3;

  /// Identifies topics by id (KIP-1319), so that an offset cannot reach a recreated topic.
  static final int COMMIT_WITH_IDS = 6;

  private final Cluster cluster;
  private final String id;
  private final boolean isSecondVersion;

  TransactionCalls(Cluster cluster, String id, boolean isSecondVersion) {
    this.cluster = cluster;
    this.id = id;
    this.isSecondVersion = isSecondVersion;
  }

  boolean isSecondVersion() {
    return isSecondVersion;
  }

  private <R extends ApiMessage> R call(
      CoordinatorKind kind,
      String key,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error) {
    String what = "a transaction of '" + id + "'";
    R response = cluster.atCoordinator(kind, key, what, request, type, error);
    ErrorCode code = error.apply(response);
    return switch (code) {
      case NONE -> response;
      case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED ->
          throw new ClientException.Fenced(
              "another program uses transactional id '" + id + "', or it took too long");
      // The cluster expires idle transactional ids. Requesting a new epoch reveals whether another
      // producer now owns the id.
      case INVALID_PRODUCER_ID_MAPPING,
          TRANSACTION_ABORTABLE,
          GROUP_ID_NOT_FOUND,
          UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          FENCED_MEMBER_EPOCH,
          STALE_MEMBER_EPOCH ->
          throw new ClientException.Aborted(what + " was refused: " + code, null);
      default -> throw ClientException.Refused.because(what, code, null);
    };
  }

  /// Initializes the transactional id, or bumps the epoch after a failure. Aborts any transaction
  /// that the previous user left open.
  ///
  /// @param last the current producer id and epoch; `NONE` initially
  ProducerId init(ProducerId last, Duration timeout) {
    InitProducerIdRequest request =
        InitProducerIdRequest.builder()
            .transactionalId(id)
            .transactionTimeoutMs((int) Durations.forProtocol(timeout).toMillis())
            .producerId(last.id())
            .producerEpoch(last.epoch())
            .build();
    InitProducerIdResponse response =
        call(
            CoordinatorKind.TRANSACTION,
            id,
            VersionedRequest.of(ApiKey.INIT_PRODUCER_ID, NEWEST_INIT, request),
            InitProducerIdResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    return new ProducerId(response.producerId(), response.producerEpoch());
  }

  void add(ProducerId producer, Set<TopicPartition> partitions) {
    AddPartitionsToTxnRequest request =
        AddPartitionsToTxnRequest.builder()
            .v3AndBelowTransactionalId(id)
            .v3AndBelowProducerId(producer.id())
            .v3AndBelowProducerEpoch(producer.epoch())
            .v3AndBelowTopics(
                ByTopic.indexes(
                    partitions,
                    (name, indexes) ->
                        AddPartitionsToTxnTopic.builder().name(name).partitions(indexes).build()))
            .build();
    call(
        CoordinatorKind.TRANSACTION,
        id,
        VersionedRequest.of(ApiKey.ADD_PARTITIONS_TO_TXN, NEWEST_ADD_PARTITIONS, request),
        AddPartitionsToTxnResponse.class,
        TransactionCalls::error);
  }

  private static ErrorCode error(AddPartitionsToTxnResponse response) {
    return response.resultsByTopicV3AndBelow().stream()
        .flatMap(topic -> topic.resultsByPartition().stream())
        .map(partition -> ErrorCode.forCode(partition.partitionErrorCode()))
        .filter(error -> error != ErrorCode.NONE && error != ErrorCode.OPERATION_NOT_ATTEMPTED)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }

  /// Commits a group's offsets in the transaction.
  void addOffsets(
      ProducerId producer,
      String groupId,
      Member member,
      Map<TopicPartition, CommitPosition> offsets) {
    if (!isSecondVersion) {
      AddOffsetsToTxnRequest request =
          AddOffsetsToTxnRequest.builder()
              .transactionalId(id)
              .producerId(producer.id())
              .producerEpoch(producer.epoch())
              .groupId(groupId)
              .build();
      call(
          CoordinatorKind.TRANSACTION,
          id,
          VersionedRequest.of(ApiKey.ADD_OFFSETS_TO_TXN, NEWEST_ADD_OFFSETS, request),
          AddOffsetsToTxnResponse.class,
          answer -> ErrorCode.forCode(answer.errorCode()));
    }
    TxnOffsetCommitRequest request =
        TxnOffsetCommitRequest.builder()
            .transactionalId(id)
            .groupId(groupId)
            .producerId(producer.id())
            .producerEpoch(producer.epoch())
            .generationIdOrMemberEpoch(member.epoch())
            .memberId(member.id())
            .topics(
                ByTopic.list(
                    offsets.entrySet(),
                    offset -> new TopicIdentity(offset.getKey().topic(), offset.getValue().topic()),
                    offset ->
                        TxnOffsetCommitRequestPartition.builder()
                            .partitionIndex(offset.getKey().partition())
                            .committedOffset(offset.getValue().offset())
                            .committedLeaderEpoch(offset.getValue().leaderEpoch())
                            .committedMetadata("")
                            .build(),
                    (topic, partitions) ->
                        TxnOffsetCommitRequestTopic.builder()
                            .name(topic.name())
                            .topicId(topic.id())
                            .partitions(partitions)
                            .build()))
            .build();
    boolean hasIds = CommitPosition.haveTopicIds(offsets.values());
    int newest = isSecondVersion ? (hasIds ? COMMIT_WITH_IDS : 5) : 4;
    call(
        CoordinatorKind.GROUP,
        groupId,
        VersionedRequest.of(ApiKey.TXN_OFFSET_COMMIT, newest, request),
        TxnOffsetCommitResponse.class,
        answer -> {
          ErrorCode error = error(answer);
          // The transaction ended while the coordinator was verifying it (KIP-890).
          return error == ErrorCode.INVALID_TXN_STATE ? ErrorCode.TRANSACTION_ABORTABLE : error;
        });
  }

  private static ErrorCode error(TxnOffsetCommitResponse response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(partition -> ErrorCode.forCode(partition.errorCode()))
        .filter(error -> error != ErrorCode.NONE)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }

  /// Aborts the transaction, if there is one. Returns the producer id and epoch to use next.
  ProducerId abort(ProducerId producer) {
    try {
      return end(producer, false);
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.INVALID_TXN_STATE) {
        throw e;
      }
    }
    // Version 2 rejects the abort only if a commit succeeded and its response was lost. Repeat the
    // commit to get that response.
    return isSecondVersion ? end(producer, true) : producer;
  }

  /// Commits or aborts the transaction. Returns the producer id and epoch to use next.
  ProducerId end(ProducerId producer, boolean isCommit) {
    EndTxnRequest request =
        EndTxnRequest.builder()
            .transactionalId(id)
            .producerId(producer.id())
            .producerEpoch(producer.epoch())
            .committed(isCommit)
            .build();
    EndTxnResponse response =
        call(
            CoordinatorKind.TRANSACTION,
            id,
            VersionedRequest.of(ApiKey.END_TXN, isSecondVersion ? 5 : 4, request),
            EndTxnResponse.class,
            answer -> {
              ErrorCode error = ErrorCode.forCode(answer.errorCode());
              // The outcome is unknown, so the request has to be repeated.
              return error == ErrorCode.UNKNOWN_SERVER_ERROR ? ErrorCode.REQUEST_TIMED_OUT : error;
            });
    return response.producerId() >= 0
        ? new ProducerId(response.producerId(), response.producerEpoch())
        : producer;
  }
}
