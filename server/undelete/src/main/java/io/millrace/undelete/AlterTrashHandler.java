package io.millrace.undelete;

import io.millrace.broker.api.ControllerReply;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.trash.EvictTopic;
import io.millrace.metadata.controller.trash.ExpireTrash;
import io.millrace.metadata.controller.trash.NoteTransactionEnd;
import io.millrace.metadata.controller.trash.UndeleteTopic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.AlterTrashResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Takes the changes of the trash that brokers request. An API of Millrace's own, between nodes.
record AlterTrashHandler(ControllerReply replies) implements ApiHandler<AlterTrashRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.ALTER_TRASH;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(AlterTrashRequest request, RequestContext context) {
    return switch (request.action()) {
      case TrashChannel.UNDELETE -> propose(undelete(request));
      case TrashChannel.EVICT -> propose(new EvictTopic(request.topicId()));
      case TrashChannel.EXPIRE -> propose(new ExpireTrash());
      case TrashChannel.END_TRANSACTION ->
          propose(
              new NoteTransactionEnd(
                  request.topicId(),
                  request.returnEpoch(),
                  request.producerId(),
                  new Deletion.End(
                      request.producerEpoch(),
                      request.isCommit(),
                      request.transactionVersion(),
                      request.decidedMs())));
      default ->
          new Reply.Now(
              response(
                  Outcome.failed(
                      ErrorCode.INVALID_REQUEST, "Action " + request.action() + " is unknown")));
    };
  }

  private static UndeleteTopic undelete(AlterTrashRequest request) {
    SortedMap<Integer, List<UndeleteTopic.Copy>> reports = new TreeMap<>();
    for (AlterTrashRequest.ReportingBroker broker : request.brokers()) {
      reports.put(
          broker.brokerId(),
          broker.logs().stream()
              .map(
                  log ->
                      new UndeleteTopic.Copy(
                          log.partition(),
                          log.directory(),
                          log.isSealed(),
                          log.leaderEpoch(),
                          log.endOffset(),
                          log.knownHighWatermark()))
              .toList());
    }
    return new UndeleteTopic(request.topicId(), request.returnEpoch(), request.name(), reports);
  }

  private Reply propose(Command<Outcome> command) {
    return replies.propose(
        command,
        ControllerReply.DEFAULT_TIMEOUT_MS,
        AlterTrashHandler::response,
        AlterTrashHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return AlterTrashResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
