package io.millrace.mirror.clients;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.mirror.copy.PartitionCopy;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Sources;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A producer's batch on its way to the source. It is acknowledged when it has come back through
/// the mirror, and is committed here. So neither a promotion nor a failover can miss it, whatever
/// the broker that forwards it knows.
final class ForwardedBatch {
  private final PartitionCopy copy;
  private final int records;
  private final long producerId;
  private final int sequence;

  /// The end of the copy before the batch was sent.
  private final long earlierEnd;

  private final StopSignal answered;
  private volatile PartitionProduceResponse response;

  ForwardedBatch(PartitionCopy copy, BatchCursor header, Clock clock) {
    this.copy = copy;
    this.records = header.recordCount();
    this.producerId = header.producerId();
    this.sequence = header.baseSequence();
    this.earlierEnd = copy.partition().log().logEndOffset();
    this.answered = new StopSignal(clock);
    this.response =
        failure(
            copy.name().partition(),
            ErrorCode.REQUEST_TIMED_OUT,
            "the source of the mirror has not answered");
  }

  static PartitionProduceResponse failure(int index, ErrorCode error, @Nullable String message) {
    return PartitionProduceResponse.builder()
        .index(index)
        .errorCode(error.code())
        .errorMessage(message)
        .baseOffset(-1)
        .build();
  }

  PartitionCopy copy() {
    return copy;
  }

  void fail(ErrorCode error, String message) {
    complete(failure(copy.name().partition(), error, message));
  }

  void complete(PartitionProduceResponse ofSource) {
    // The source's leaders and ids mean nothing to a client of this cluster.
    ErrorCode error = ErrorCode.forCode(ofSource.errorCode());
    response =
        switch (error) {
          case NOT_LEADER_OR_FOLLOWER,
              UNKNOWN_TOPIC_ID,
              UNKNOWN_TOPIC_OR_PARTITION,
              KAFKA_STORAGE_ERROR ->
              failure(
                  ofSource.index(),
                  ErrorCode.NOT_LEADER_OR_FOLLOWER,
                  "the source of the mirror answers " + error);
          case TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
              failure(
                  ofSource.index(),
                  ErrorCode.POLICY_VIOLATION,
                  "the user of mirror '%s' may not write to %s at the source"
                      .formatted(copy.mirror(), copy.name()));
          default ->
              ofSource.toBuilder()
                  .currentLeader(ProduceResponse.LeaderIdAndEpoch.builder().build())
                  .unknownTaggedFields(List.of())
                  .build();
        };
    answered.give();
  }

  /// Waits for the source's answer, and returns whether it has stored the batch.
  boolean awaitStored(Deadline deadline) throws InterruptedException {
    return answered.await(deadline)
        && (response.errorCode() == ErrorCode.NONE.code()
            || response.errorCode() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER.code());
  }

  /// Waits for the response to the producer.
  PartitionProduceResponse await(Sources sources, Deadline deadline) throws InterruptedException {
    int index = copy.name().partition();
    if (!answered.await(deadline)) {
      return failure(
          index, ErrorCode.REQUEST_TIMED_OUT, "the source of the mirror has not answered");
    } else if (!awaitStored(deadline)) {
      return response;
    }
    try {
      if (response.baseOffset() >= 0 && response.baseOffset() < earlierEnd) {
        requireDuplicate(response.baseOffset());
      }
      // The source has forgotten the offset of an old duplicate.
      long end =
          response.baseOffset() >= 0
              ? response.baseOffset() + records
              : new LogQueries(sources.of(copy.mirror())).end(copy.name());
      ErrorCode outcome = copy.partition().awaitAcknowledged(end, deadline);
      return outcome == ErrorCode.NONE
          ? response
          : failure(
              index, outcome, "the batch is at the source of the mirror, and is not copied yet");
    } catch (IOException e) {
      return failure(index, ErrorCode.REQUEST_TIMED_OUT, e.getMessage());
    }
  }

  /// Throws if the copy has another batch at an offset, because the source has given it again.
  private void requireDuplicate(long offset) throws IOException {
    try (LogSlice slice = copy.partition().log().read(offset, 1, earlierEnd, true).orThrow()) {
      BatchCursor found = RecordBatches.over(LogQueries.bytes(slice));
      if (producerId < 0
          || (found.next()
              && found.baseOffset() <= offset
              && (found.producerId() != producerId || found.baseSequence() != sequence))) {
        throw new IOException("the source of the mirror has given offset " + offset + " again");
      }
    } catch (OffsetOutOfRangeException _) {
      // Retention has deleted it since.
    }
  }
}
