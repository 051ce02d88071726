package io.millrace.broker.api.record;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.AppendResult;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a produce request for one partition. `partition` and `result` are null after an
/// error.
///
/// @param bytes the size of the accepted batch, as it was sent
/// @param messages the number of its records
record Append(
    int index,
    @Nullable LedPartition partition,
    @Nullable AppendResult result,
    ErrorCode error,
    @Nullable String message,
    List<InvalidBatchException.BadRecord> badRecords,
    int bytes,
    int messages) {

  static Append of(
      int index, LedPartition partition, AppendResult result, int bytes, int messages) {
    return new Append(index, partition, result, ErrorCode.NONE, null, List.of(), bytes, messages);
  }

  static Append invalid(int index, InvalidBatchException e) {
    return new Append(index, null, null, e.errorCode(), e.getMessage(), e.badRecords(), 0, 0);
  }

  static Append failed(int index, ErrorCode error, @Nullable String message) {
    return new Append(index, null, null, error, message, List.of(), 0, 0);
  }

  Append naming(List<InvalidBatchException.BadRecord> some) {
    return new Append(index, partition, result, error, message, some, bytes, messages);
  }

  /// Whether the response need not wait. `isAll`: for `acks=all`.
  boolean isDone(boolean isAll) {
    return partition == null
        || result == null
        || partition.isCommitted(result.lastOffset() + 1)
        || (!isAll && !partition.commitsAlone());
  }

  /// See [LedPartition#tryNotifyAt].
  boolean tryNotify(Runnable listener) {
    return partition != null
        && result != null
        && partition.tryNotifyAt(result.lastOffset() + 1, listener);
  }

  /// Whether the response no longer depends on a commit.
  boolean isStuck(boolean isAll) {
    return partition != null
        && (!partition.isSurelyLed()
            || partition.redirectsClients()
            || (!isAll && !partition.commitsAlone()));
  }

  Append await(boolean isAll, Deadline deadline) throws InterruptedException {
    if (partition == null || result == null || isDone(isAll)) {
      return this;
    }
    ErrorCode outcome = partition.awaitAcknowledged(result.lastOffset() + 1, deadline);
    boolean isAppended = !isAll && outcome != ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return outcome == ErrorCode.NONE || isAppended ? this : failed(index, outcome, null);
  }

  /// With `acks=1` a record may be acknowledged before it is committed. As in Kafka, it must then
  /// survive the end of the process.
  Append written() {
    if (partition == null || result == null || partition.isCommitted(result.lastOffset() + 1)) {
      return this;
    }
    try {
      partition.log().writeTail();
      return partition.tryAcknowledgeEarly(result.lastOffset() + 1)
          ? this
          : failed(index, ErrorCode.NOT_LEADER_OR_FOLLOWER, null);
    } catch (IOException e) {
      // Every version of Produce has this error, and clients retry after it.
      return failed(index, ErrorCode.NOT_LEADER_OR_FOLLOWER, e.getMessage());
    }
  }

  private List<ProduceResponse.BatchIndexAndErrorMessage> recordErrors() {
    return badRecords.stream()
        .map(
            bad ->
                ProduceResponse.BatchIndexAndErrorMessage.builder()
                    .batchIndex(bad.index())
                    .batchIndexErrorMessage(bad.reason())
                    .build())
        .toList();
  }

  ProduceResponse.PartitionProduceResponse response() {
    ProduceResponse.PartitionProduceResponse.Builder response =
        ProduceResponse.PartitionProduceResponse.builder()
            .index(index)
            .errorCode(error.code())
            .errorMessage(message);
    if (!badRecords.isEmpty()) {
      response.recordErrors(recordErrors());
    }
    if (result == null) {
      return response.baseOffset(-1).build();
    }
    if (error == ErrorCode.NONE && result.baseOffset() == AppendResult.FORGOTTEN) {
      // Clients treat this as a success without an offset. The records are committed if `acks`
      // asked for that.
      response.errorCode(ErrorCode.DUPLICATE_SEQUENCE_NUMBER.code());
    }
    return response
        .baseOffset(result.baseOffset())
        .logAppendTimeMs(result.logAppendTimeMs())
        .logStartOffset(result.logStartOffset())
        .build();
  }
}
