package io.millrace.queue.api;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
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
import io.millrace.queue.state.ShareStateClient;
import io.millrace.queue.window.RecordState;
import io.millrace.queue.window.WindowStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Reports what the unfinished records of a share group are waiting for. Kafka has no such API.
///
/// A share partition that is not in use is loaded only if its log has lost unfinished records.
record DescribeQueueHandler(SharePartitions partitions, ShareStateClient states)
    implements ApiHandler<DescribeQueueRequest> {
  /// How long each of two steps waits for share coordinators. Clients wait 5 s.
  private static final Duration LIMIT = Duration.ofSeconds(2);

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
    Map<SharePartitionKey, ErrorCode> errors = new LinkedHashMap<>();
    for (var each : request.partitions()) {
      errors.computeIfAbsent(
          new SharePartitionKey(request.groupId(), each.topicId(), each.partitionIndex()),
          key -> check(key, image, context.sees()));
    }
    return new Reply.Later(() -> describe(errors));
  }

  private ErrorCode check(SharePartitionKey key, ClusterImage image, Predicate<String> sees) {
    return image
        .topic(key.topicId())
        .map(
            topic ->
                sees.test(topic.name())
                    ? partitions.checkLeader(key)
                    : ErrorCode.TOPIC_AUTHORIZATION_FAILED)
        .orElse(ErrorCode.UNKNOWN_TOPIC_ID);
  }

  private ApiMessage describe(Map<SharePartitionKey, ErrorCode> errors)
      throws InterruptedException {
    checkLoaded(errors);
    Deadline deadline = partitions.services().host().clock().deadlineIn(LIMIT);
    Map<SharePartitionKey, StateResult> unused =
        states.run(
            errors.keySet().stream()
                .filter(key -> errors.get(key) == ErrorCode.NONE && partitions.find(key).isEmpty())
                .map(ShareStateCommand.Summarize::new)
                .toList(),
            deadline);
    loadOvertaken(unused, deadline);
    List<DescribedQueue> described = new ArrayList<>();
    errors.forEach(
        (key, error) ->
            described.add(describe(key, error, unused.getOrDefault(key, StateResult.DONE))));
    return DescribeQueueResponse.builder().partitions(described).build();
  }

  /// A partition learns only with its next write that an operator has moved the group's offsets.
  private void checkLoaded(Map<SharePartitionKey, ErrorCode> errors) throws InterruptedException {
    Map<SharePartition, Long> rounds = new LinkedHashMap<>();
    errors.forEach(
        (key, error) ->
            partitions
                .find(key)
                .filter(each -> error == ErrorCode.NONE && each.problem() == null)
                .ifPresent(each -> rounds.put(each, each.beginCheckForStatus())));
    await(rounds, partitions.services().host().clock().deadlineIn(LIMIT));
  }

  private void loadOvertaken(Map<SharePartitionKey, StateResult> summaries, Deadline deadline)
      throws InterruptedException {
    Map<SharePartition, Long> rounds = new LinkedHashMap<>();
    summaries.forEach(
        (key, summary) -> {
          if (partitions.isDeleted(key, summary.startOffset())
              && partitions.open(key) instanceof SharePartitions.Lookup.Open(var partition)) {
            rounds.put(partition, partition.beginCheck());
          }
        });
    await(rounds, deadline);
  }

  private static void await(Map<SharePartition, Long> rounds, Deadline deadline)
      throws InterruptedException {
    for (Map.Entry<SharePartition, Long> each : rounds.entrySet()) {
      // A partition that fails to load, or whose state was replaced, is described as not loaded.
      var _ = each.getKey().awaitStored(each.getValue(), deadline);
    }
  }

  private DescribedQueue describe(SharePartitionKey key, ErrorCode error, StateResult stored) {
    DescribedQueue.Builder queue =
        DescribedQueue.builder().topicId(key.topicId()).partitionIndex(key.partition());
    SharePartition partition = error == ErrorCode.NONE ? partitions.find(key).orElse(null) : null;
    QueueStatus status = partition == null ? null : partition.status(true).orElse(null);
    if (partition == null || status == null) {
      return queue
          .errorCode(error.code())
          .expired(stored.marks().lostCount())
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
