package io.millrace.broker.api.share;

import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.Reply;
import io.millrace.broker.request.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQueueRequest;
import io.millrace.protocol.message.DescribeQueueResponse;
import io.millrace.protocol.message.DescribeQueueResponse.DescribedQueue;
import io.millrace.protocol.message.DescribeQueueResponse.QueueBlocker;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.partition.QueueStatus;
import io.millrace.queue.partition.SharePartition;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.window.RecordState;
import io.millrace.queue.window.WindowStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Reports what the unfinished records of a share group are waiting for. Kafka has no such API.
record DescribeQueueHandler(SharePartitions partitions)
    implements ApiHandler<DescribeQueueRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_QUEUE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeQueueResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeQueueRequest request, RequestContext context) {
    ClusterImage image = partitions.services().metadata().committed();
    List<DescribedQueue> described =
        request.partitions().stream()
            .map(
                each ->
                    new SharePartitionKey(request.groupId(), each.topicId(), each.partitionIndex()))
            .distinct()
            .map(key -> describe(key, image, context.sees()))
            .toList();
    return new Reply.Now(DescribeQueueResponse.builder().partitions(described).build());
  }

  private DescribedQueue describe(
      SharePartitionKey key, ClusterImage image, Predicate<String> sees) {
    DescribedQueue.Builder queue =
        DescribedQueue.builder().topicId(key.topicId()).partitionIndex(key.partition());
    ErrorCode error =
        image
            .topic(key.topicId())
            .map(
                topic ->
                    sees.test(topic.name())
                        ? partitions.checkLeader(key)
                        : ErrorCode.TOPIC_AUTHORIZATION_FAILED)
            .orElse(ErrorCode.UNKNOWN_TOPIC_ID);
    SharePartition partition = error == ErrorCode.NONE ? partitions.find(key).orElse(null) : null;
    QueueStatus status = partition == null ? null : partition.status(true).orElse(null);
    if (partition == null || status == null) {
      return queue
          .errorCode(error.code())
          .problem(partition == null ? null : partition.problem())
          .build();
    }
    WindowStatus window = status.window();
    WindowStatus.Blocker blocker = window.blocker();
    return queue
        .loaded(true)
        .startOffset(window.startOffset())
        .endOffset(status.endOffset())
        .unread(window.unread())
        .ready(window.count(RecordState.READY))
        .acquired(window.count(RecordState.ACQUIRED) + window.count(RecordState.STORING))
        .waitingForKey(window.count(RecordState.WAITING_FOR_KEY))
        .waitingForRetry(window.count(RecordState.WAITING_FOR_RETRY))
        .scheduled(window.scheduled())
        .waitingForDeadLetterTopic(window.count(RecordState.WAITING_FOR_DEAD_LETTER_TOPIC))
        .expired(window.expired())
        .nextDueMs(window.nextDueMs())
        .fullLimit(status.fullLimit())
        .problem(status.problem())
        .blocker(blocker == null ? null : describe(blocker, partition))
        .build();
  }

  private static QueueBlocker describe(WindowStatus.Blocker blocker, SharePartition partition) {
    return QueueBlocker.builder()
        .offset(blocker.offset())
        .key(partition.keyAt(blocker.offset()))
        .state(blocker.state().label())
        .deliveryCount(blocker.deliveryCount())
        .memberId(blocker.memberId())
        .untilMs(blocker.untilMs())
        .recordsBehind(blocker.behind())
        .build();
  }
}
