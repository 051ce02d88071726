package io.millrace.queue.api;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.RedriveRecordsResponse;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.queue.partition.SharePartition;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.storage.log.OffsetOutOfRangeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Delivers finished records to a share group again, under their own offsets, so that no other
/// group notices. Kafka has no such API. The context sees the topics that the client may read.
record RedriveRecordsHandler(SharePartitions partitions)
    implements ApiHandler<RedriveRecordsRequest> {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @Override
  public ApiKey api() {
    return ApiKey.REDRIVE_RECORDS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(OffsetChanges.refusal(error)));
  }

  @Override
  public Reply handle(RedriveRecordsRequest request, RequestContext context) {
    Topic topic =
        partitions.services().metadata().committed().topic(request.topicId()).orElse(null);
    if (topic == null || !context.sees().test(topic.name())) {
      return new Reply.Now(
          failed(
              OffsetChanges.refusal(
                  topic == null
                      ? ErrorCode.UNKNOWN_TOPIC_ID
                      : ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
    } else if (request.offsets().size() > SharePartition.MAX_REDRIVEN) {
      return new Reply.Now(
          failed(
              new Refusal(
                  ErrorCode.INVALID_REQUEST,
                  "The request has %d offsets, and may have %d."
                      .formatted(request.offsets().size(), SharePartition.MAX_REDRIVEN))));
    }
    return new Reply.Later(() -> redrive(request));
  }

  private ApiMessage redrive(RedriveRecordsRequest request) throws InterruptedException {
    SharePartitionKey key =
        new SharePartitionKey(request.groupId(), request.topicId(), request.partitionIndex());
    if (partitions.find(key).isEmpty() && partitions.checkLeader(key) == ErrorCode.NONE) {
      // Loading would wait for a state, or choose a start offset.
      StateResult summary = partitions.services().states().summarize(key);
      if (!summary.isDone()) {
        return failed(new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, summary.describeError()));
      } else if (summary.startOffset() < 0) {
        return failed(
            new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "Share group %s has not consumed this partition.".formatted(key.groupId())));
      }
    }
    return switch (partitions.open(key)) {
      case SharePartitions.Lookup.Refused(Refusal refusal) -> failed(refusal);
      case SharePartitions.Lookup.Open(SharePartition partition) -> redrive(request, partition);
    };
  }

  private ApiMessage redrive(RedriveRecordsRequest request, SharePartition partition)
      throws InterruptedException {
    Clock clock = partitions.services().host().clock();
    List<RedriveOutcome> outcomes = new ArrayList<>();
    Refusal refusal = partition.awaitStored(partition.beginCheck(), clock.deadlineIn(LIMIT));
    try {
      if (refusal == null) {
        SharePartition.Receipt receipt =
            partition.redrive(request.offsets(), request.validateOnly(), outcomes);
        refusal =
            receipt.refusal() == null
                ? partition.awaitStored(receipt.round(), clock.deadlineIn(LIMIT))
                : receipt.refusal();
      }
    } catch (IOException | OffsetOutOfRangeException | InvalidBatchException e) {
      refusal = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
    }
    if (refusal == null) {
      return RedriveRecordsResponse.builder()
          .outcomes(outcomes.stream().map(RedriveOutcome::code).toList())
          .build();
    }
    // The share partition was closed, and the next request loads it again.
    boolean isClosed = refusal.error() == ErrorCode.INVALID_RECORD_STATE;
    return failed(
        isClosed ? new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, refusal.message()) : refusal);
  }

  private static ApiMessage failed(Refusal refusal) {
    return RedriveRecordsResponse.builder()
        .errorCode(refusal.error().code())
        .errorMessage(refusal.message())
        .build();
  }
}
