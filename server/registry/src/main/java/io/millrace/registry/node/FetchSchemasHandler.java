package io.millrace.registry.node;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchSchemasRequest;
import io.millrace.protocol.message.FetchSchemasResponse;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Gives another broker the committed records of the registry's topic. It responds only as a leader
/// whose high watermark is current, so the broker then has every change that was acknowledged
/// before it asked. An API of Millrace's own.
public record FetchSchemasHandler(RegistryTopic topic, PartitionLocator partitions)
    implements ApiHandler<FetchSchemasRequest> {
  private static final int MAX_BYTES = 1 << 20;

  @Override
  public ApiKey api() {
    return ApiKey.FETCH_SCHEMAS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(FetchSchemasResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(FetchSchemasRequest request, RequestContext context)
      throws IOException, InterruptedException {
    LedPartition partition =
        partitions
            .find(PartitionKey.byId(request.topicId(), RegistryTopic.PARTITION))
            .filter(each -> each.name().topic().equals(topic.name()) && !each.isClosed())
            .orElse(null);
    if (partition == null || !partition.confirmHighWatermark()) {
      return new Reply.Now(
          failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, context.version()).orElseThrow());
    }
    PartitionLog log = partition.log();
    long end = partition.replica().highWatermark();
    long from = Math.max(request.offset(), log.logStartOffset());
    FetchSchemasResponse.Builder response = FetchSchemasResponse.builder().endOffset(end);
    if (from > end
        || (from > log.logStartOffset() && log.epochAt(from - 1) != request.lastEpoch())) {
      response.isDiverged(true);
    } else if (from < end) {
      try (LogSlice slice = log.readLocal(from, MAX_BYTES, end)) {
        ByteBuffer batches = ByteBuffer.allocate(slice.sizeInBytes());
        if (batches.hasRemaining()) {
          slice.file().read(batches, slice.position());
        } else {
          // The last records are lost. An empty batch takes the reader past their offsets.
          batches = BatchHeader.empty(end - 1, end - 1, log.epochAt(end - 1));
        }
        response.batches(batches.rewind());
      }
    }
    return new Reply.Now(response.build());
  }
}
