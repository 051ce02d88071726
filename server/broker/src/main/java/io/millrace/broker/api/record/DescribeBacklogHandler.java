package io.millrace.broker.api.record;

import io.millrace.broker.metrics.Backlog;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogPosition;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogTopic;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogPartitionResult;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogTopicResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Describes a consumer's backlog: its size, its age, and the size of its batches. Kafka has no
/// such API.
public final class DescribeBacklogHandler implements ApiHandler<DescribeBacklogRequest> {
  private final PartitionLocator partitions;

  public DescribeBacklogHandler(PartitionLocator partitions) {
    this.partitions = partitions;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_BACKLOG;
  }

  @Override
  public Reply handle(DescribeBacklogRequest request, RequestContext context) {
    List<BacklogTopicResult> topics = new ArrayList<>();
    for (BacklogTopic topic : request.topics()) {
      topics.add(
          BacklogTopicResult.builder()
              .name(topic.name())
              .partitions(
                  topic.partitions().stream()
                      .map(position -> describe(topic.name(), position))
                      .toList())
              .build());
    }
    return new Reply.Now(DescribeBacklogResponse.builder().topics(topics).build());
  }

  private BacklogPartitionResult describe(String topic, BacklogPosition position) {
    PartitionKey key = PartitionKey.byName(topic, position.partitionIndex());
    BacklogPartitionResult.Builder result =
        BacklogPartitionResult.builder()
            .partitionIndex(position.partitionIndex())
            .offset(position.offset());
    Optional<LedPartition> partition = partitions.find(key);
    if (partition.isEmpty()) {
      return result.errorCode(partitions.whyMissing(key).code()).build();
    } else if (!partition.get().isHighWatermarkCurrent()) {
      return result.errorCode(ErrorCode.OFFSET_NOT_AVAILABLE.code()).build();
    }
    Backlog waiting = Backlog.of(partition.get(), position.offset());
    return result
        .endOffset(waiting.end())
        .stableOffset(waiting.stable())
        .timeMs(waiting.timeMs())
        .recordsPerBatch(waiting.recordsPerBatch())
        .skippedOffsets(waiting.skipped())
        .firstOffset(waiting.first())
        .build();
  }
}
