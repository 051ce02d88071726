package io.millrace.broker;

import io.millrace.broker.ClientWire.Exchange;
import io.millrace.broker.ClientWire.Tap;
import io.millrace.host.Net;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Checks Fetch responses: batches are intact and below the limit of the isolation level, and a
/// fault explains every error.
final class FetchAudit implements Tap {
  @Override
  public void sending(Exchange exchange) {
    if (exchange.request() instanceof FetchRequest fetch) {
      exchange.onAnswer(FetchResponse.class, answer -> check(exchange.node(), fetch, answer));
    }
  }

  private static void check(Net.Endpoint node, FetchRequest fetch, FetchResponse answer) {
    for (var topic : answer.responses()) {
      for (var data : topic.partitions()) {
        String name = "Fetch of " + topic.topicId() + "-" + data.partitionIndex() + " at " + node;
        ErrorCode error = ErrorCode.forCode(data.errorCode());
        if (error != ErrorCode.NONE) {
          // OFFSET_OUT_OF_RANGE fails, too: the leader has lost records that were consumed.
          ClusterErrors.requireTemporary(name, error);
        }
        long limit = fetch.isolationLevel() == 0 ? data.highWatermark() : data.lastStableOffset();
        for (BatchCursor batch = batches(data.records()); batch.next(); ) {
          if (!batch.isCrcValid()) {
            throw new AssertionError(
                "%s: the batch at %d is corrupt".formatted(name, batch.baseOffset()));
          }
          if (batch.lastOffset() >= limit) {
            throw new AssertionError(
                "%s: offset %d is served, but the limit is %d"
                    .formatted(name, batch.lastOffset(), limit));
          }
        }
      }
    }
  }

  static BatchCursor batches(@Nullable RecordData records) {
    return RecordBatches.over(
        records instanceof RecordData.Buffer(ByteBuffer bytes)
            ? bytes.duplicate()
            : ByteBuffer.allocate(0));
  }
}
