package io.millrace.test;

import io.millrace.listeners.request.RecordRefusals;
import io.millrace.listeners.request.TopicRefusals;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.FindCoordinatorResponse.Coordinator;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Builds responses with an injected error for APIs that have an error code per group, key or
/// topic, but no top-level one.
final class ErrorResponses {
  private ErrorResponses() {}

  /// Empty for other APIs and versions.
  static Optional<ApiMessage> of(ApiMessage request, ErrorCode error) {
    return switch (request) {
      case OffsetFetchRequest fetch when !fetch.groups().isEmpty() ->
          Optional.of(
              OffsetFetchResponse.builder()
                  .groups(each(fetch.groups(), group -> group(group.groupId(), error)))
                  .build());
      case FindCoordinatorRequest find when !find.coordinatorKeys().isEmpty() ->
          Optional.of(
              FindCoordinatorResponse.builder()
                  .coordinators(each(find.coordinatorKeys(), key -> coordinator(key, error)))
                  .build());
      case AddPartitionsToTxnRequest add when !add.v3AndBelowTopics().isEmpty() ->
          Optional.of(
              AddPartitionsToTxnResponse.builder()
                  .resultsByTopicV3AndBelow(
                      each(add.v3AndBelowTopics(), topic -> added(topic, error)))
                  .build());
      case CreateTopicsRequest create ->
          Optional.of(
              CreateTopicsResponse.builder()
                  .topics(each(create.topics(), topic -> TopicRefusals.of(topic, error)))
                  .build());
      case CreatePartitionsRequest grow ->
          Optional.of(
              CreatePartitionsResponse.builder()
                  .results(each(grow.topics(), topic -> TopicRefusals.of(topic, error)))
                  .build());
      case DeleteRecordsRequest trim ->
          Optional.of(
              DeleteRecordsResponse.builder()
                  .topics(each(trim.topics(), topic -> RecordRefusals.of(topic, error)))
                  .build());
      case DeleteTopicsRequest delete -> Optional.of(deletion(delete, error));
      default -> RecordRefusals.ofWork(request, error);
    };
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> answer) {
    return all.stream().map(answer).toList();
  }

  private static OffsetFetchResponseGroup group(String id, ErrorCode error) {
    return OffsetFetchResponseGroup.builder().groupId(id).errorCode(error.code()).build();
  }

  private static Coordinator coordinator(String key, ErrorCode error) {
    return Coordinator.builder().key(key).nodeId(-1).port(-1).errorCode(error.code()).build();
  }

  private static AddPartitionsToTxnTopicResult added(
      AddPartitionsToTxnTopic topic, ErrorCode error) {
    return AddPartitionsToTxnTopicResult.builder()
        .name(topic.name())
        .resultsByPartition(
            each(
                topic.partitions(),
                index ->
                    AddPartitionsToTxnPartitionResult.builder()
                        .partitionIndex(index)
                        .partitionErrorCode(error.code())
                        .build()))
        .build();
  }

  private static DeleteTopicsResponse deletion(DeleteTopicsRequest request, ErrorCode error) {
    List<DeleteTopicsResponse.DeletableTopicResult> results = new ArrayList<>();
    request
        .topicNames()
        .forEach(name -> results.add(TopicRefusals.ofDeletion(name, Uuid.ZERO, error)));
    request
        .topics()
        .forEach(
            topic -> results.add(TopicRefusals.ofDeletion(topic.name(), topic.topicId(), error)));
    return DeleteTopicsResponse.builder().responses(results).build();
  }
}
