package io.millrace.mirror.node;

import io.millrace.broker.api.ControllerReply;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.mirror.state.ChangeMirrors;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteMirrorRequest;
import io.millrace.protocol.message.WriteMirrorResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Takes the changes of mirrors that brokers request. An API of Millrace's own, between nodes.
record WriteMirrorHandler(ControllerReply replies) implements ApiHandler<WriteMirrorRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.WRITE_MIRROR;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message()), -1));
  }

  @Override
  public Reply handle(WriteMirrorRequest request, RequestContext context) {
    List<MetadataRecord> changes;
    try {
      changes =
          request.changes().stream()
              .map(
                  each ->
                      RecordFrame.unframe(
                          ByteBuffer.allocate(each.frame().remaining())
                              .put(each.frame().duplicate())
                              .flip()))
              .toList();
    } catch (MalformedMessageException | UnsupportedVersionException e) {
      return new Reply.Now(
          response(
              Outcome.failed(
                  ErrorCode.INVALID_REQUEST, "A change cannot be read: " + e.getMessage()),
              -1));
    }
    return replies.propose(
        new ChangeMirrors(request.version(), changes),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        result -> response(result.outcome(), result.offset()),
        failure -> response(failure, -1));
  }

  private static ApiMessage response(Outcome outcome, long offset) {
    return WriteMirrorResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .metadataOffset(offset)
        .build();
  }
}
