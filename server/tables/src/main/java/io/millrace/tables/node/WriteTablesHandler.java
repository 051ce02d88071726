package io.millrace.tables.node;

import io.millrace.broker.api.ControllerReply;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTablesRequest;
import io.millrace.protocol.message.WriteTablesResponse;
import io.millrace.tables.state.ChangeTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Takes the commits of tables that brokers request. An API of Millrace's own, between nodes.
record WriteTablesHandler(ControllerReply replies) implements ApiHandler<WriteTablesRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.WRITE_TABLES;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message()), -1));
  }

  @Override
  public Reply handle(WriteTablesRequest request, RequestContext context) {
    List<TableRecord> changes = new ArrayList<>();
    try {
      for (WriteTablesRequest.TableChange each : request.changes()) {
        if (!(RecordFrame.unframe(each.frame().duplicate()) instanceof TableRecord table)) {
          return invalid("it is not of a table");
        }
        changes.add(table);
      }
    } catch (MalformedMessageException | UnsupportedVersionException e) {
      return invalid(String.valueOf(e.getMessage()));
    }
    return replies.propose(
        new ChangeTables(changes),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        result -> response(result.outcome(), result.offset()),
        failure -> response(failure, -1));
  }

  private static Reply invalid(String reason) {
    return new Reply.Now(
        response(
            Outcome.failed(ErrorCode.INVALID_REQUEST, "A change cannot be read: " + reason), -1));
  }

  private static ApiMessage response(Outcome outcome, long offset) {
    return WriteTablesResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .metadataOffset(offset)
        .build();
  }
}
