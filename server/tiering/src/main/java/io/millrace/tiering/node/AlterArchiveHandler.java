package io.millrace.tiering.node;

import io.millrace.broker.api.ControllerReply;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.archive.AlterArchive;
import io.millrace.metadata.controller.archive.RestoreMetadata;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.message.AlterArchiveRequest;
import io.millrace.protocol.message.AlterArchiveResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Changes the catalog of the object store for a broker, or writes what it restores. An API of
/// Millrace's own.
public record AlterArchiveHandler(ControllerReply replies)
    implements ApiHandler<AlterArchiveRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.ALTER_ARCHIVE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message()), -1));
  }

  @Override
  public Reply handle(AlterArchiveRequest request, RequestContext context) {
    List<MetadataRecord> changes = new ArrayList<>();
    try {
      for (AlterArchiveRequest.ArchiveChange each : request.changes()) {
        // A copy, since the image keeps parts of the record after the request's buffer is reused.
        changes.add(
            RecordFrame.unframe(
                ByteBuffer.allocate(each.frame().remaining())
                    .put(each.frame().duplicate())
                    .flip()));
      }
    } catch (MalformedMessageException | UnsupportedVersionException e) {
      return new Reply.Now(
          response(
              Outcome.failed(
                  ErrorCode.INVALID_REQUEST, "A change cannot be read: " + e.getMessage()),
              -1));
    }
    return replies.propose(
        request.isRestore()
            ? new RestoreMetadata(request.brokerId(), request.brokerEpoch(), changes)
            : new AlterArchive(request.brokerId(), request.brokerEpoch(), changes),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        (AlterArchive.Result result) -> response(result.outcome(), result.offset()),
        failure -> response(failure, -1));
  }

  private static ApiMessage response(Outcome outcome, long offset) {
    return AlterArchiveResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .metadataOffset(offset)
        .build();
  }
}
