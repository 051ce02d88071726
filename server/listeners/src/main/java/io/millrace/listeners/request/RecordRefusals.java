package io.millrace.listeners.request;

import io.millrace.coordinator.group.offset.OffsetCommits;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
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
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Builds error responses that list each rejected topic and partition. Clients treat a response
/// that omits them as a success.
public final class RecordRefusals {
  private RecordRefusals() {}

  /// Returns the error response to a request that writes, reads or commits. Empty for other
  /// requests, and for a fetch that names no partitions.
  public static Optional<ApiMessage> ofWork(ApiMessage request, ErrorCode error) {
    return switch (request) {
      case ProduceRequest produce ->
          Optional.of(
              ProduceResponse.builder()
                  .responses(each(produce.topicData(), topic -> of(topic, error)))
                  .build());
      case FetchRequest fetch when !fetch.topics().isEmpty() ->
          Optional.of(
              FetchResponse.builder()
                  .responses(each(fetch.topics(), topic -> of(topic, error)))
                  .build());
      case ListOffsetsRequest offsets ->
          Optional.of(
              ListOffsetsResponse.builder()
                  .topics(each(offsets.topics(), topic -> of(topic, error)))
                  .build());
      case OffsetCommitRequest commit -> Optional.of(OffsetCommits.failed(commit, error));
      case TxnOffsetCommitRequest commit -> Optional.of(OffsetCommits.failed(commit, error));
      default -> Optional.empty();
    };
  }

  public static ProduceResponse.TopicProduceResponse of(
      ProduceRequest.TopicProduceData topic, ErrorCode error) {
    return ProduceResponse.TopicProduceResponse.builder()
        .name(topic.name())
        .topicId(topic.topicId())
        .partitionResponses(
            each(
                topic.partitionData(),
                partition ->
                    ProduceResponse.PartitionProduceResponse.builder()
                        .index(partition.index())
                        .errorCode(error.code())
                        .baseOffset(-1)
                        .build()))
        .build();
  }

  public static FetchResponse.FetchableTopicResponse of(
      FetchRequest.FetchTopic topic, ErrorCode error) {
    return FetchResponse.FetchableTopicResponse.builder()
        .topic(topic.topic())
        .topicId(topic.topicId())
        .partitions(
            each(
                topic.partitions(),
                partition ->
                    FetchResponse.PartitionData.builder()
                        .partitionIndex(partition.partition())
                        .errorCode(error.code())
                        .highWatermark(-1)
                        // Null is allowed, but librdkafka and Sarama then discard the whole
                        // response.
                        .records(RecordData.EMPTY)
                        .build()))
        .build();
  }

  public static ListOffsetsResponse.ListOffsetsTopicResponse of(
      ListOffsetsRequest.ListOffsetsTopic topic, ErrorCode error) {
    return ListOffsetsResponse.ListOffsetsTopicResponse.builder()
        .name(topic.name())
        .partitions(
            each(
                topic.partitions(),
                partition ->
                    ListOffsetsResponse.ListOffsetsPartitionResponse.builder()
                        .partitionIndex(partition.partitionIndex())
                        .errorCode(error.code())
                        .build()))
        .build();
  }

  public static DescribeBacklogResponse.BacklogTopicResult of(
      DescribeBacklogRequest.BacklogTopic topic, ErrorCode error) {
    return DescribeBacklogResponse.BacklogTopicResult.builder()
        .name(topic.name())
        .partitions(
            each(
                topic.partitions(),
                position ->
                    DescribeBacklogResponse.BacklogPartitionResult.builder()
                        .partitionIndex(position.partitionIndex())
                        .offset(position.offset())
                        .errorCode(error.code())
                        .build()))
        .build();
  }

  public static DeleteRecordsResponse.DeleteRecordsTopicResult of(
      DeleteRecordsRequest.DeleteRecordsTopic topic, ErrorCode error) {
    return DeleteRecordsResponse.DeleteRecordsTopicResult.builder()
        .name(topic.name())
        .partitions(
            each(
                topic.partitions(),
                partition ->
                    DeleteRecordsResponse.DeleteRecordsPartitionResult.builder()
                        .partitionIndex(partition.partitionIndex())
                        .lowWatermark(-1)
                        .errorCode(error.code())
                        .build()))
        .build();
  }

  public static OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult of(
      OffsetForLeaderEpochRequest.OffsetForLeaderTopic topic, ErrorCode error) {
    return OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult.builder()
        .topic(topic.topic())
        .partitions(
            each(
                topic.partitions(),
                partition ->
                    OffsetForLeaderEpochResponse.EpochEndOffset.builder()
                        .partition(partition.partition())
                        .errorCode(error.code())
                        .build()))
        .build();
  }

  public static DescribeProducersResponse.TopicResponse of(
      DescribeProducersRequest.TopicRequest topic, ErrorCode error) {
    return DescribeProducersResponse.TopicResponse.builder()
        .name(topic.name())
        .partitions(
            each(
                topic.partitionIndexes(),
                index ->
                    DescribeProducersResponse.PartitionResponse.builder()
                        .partitionIndex(index)
                        .errorCode(error.code())
                        .build()))
        .build();
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> answer) {
    return all.stream().map(answer).toList();
  }
}
