package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.access.WriteDelegationToken;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ClaimedGroup;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import io.millrace.protocol.message.WriteDelegationTokenResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Stores a delegation token on behalf of a broker, which has already authorized the request.
final class WriteTokenHandler implements ApiHandler<WriteDelegationTokenRequest> {
  private final ControllerReply replies;

  WriteTokenHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.WRITE_DELEGATION_TOKEN;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(error));
  }

  @Override
  public Reply handle(WriteDelegationTokenRequest request, RequestContext context) {
    Optional<WriteDelegationToken.Change> change =
        WriteDelegationToken.Change.find(request.change());
    if (change.isEmpty()) {
      return new Reply.Now(response(ErrorCode.INVALID_REQUEST));
    }
    DelegationTokenRecord token =
        DelegationTokenRecord.builder()
            .tokenId(request.tokenId())
            .owner(request.owner())
            .requester(request.requester())
            .renewers(request.renewers())
            .groups(claimed(request.groups()))
            .issueTimestamp(request.issueTimestampMs())
            .maxTimestamp(request.maxTimestampMs())
            .expirationTimestamp(request.expiryTimestampMs())
            .build();
    return replies.propose(
        new WriteDelegationToken(token, change.get()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        WriteTokenHandler::response,
        failure -> response(failure.error()));
  }

  private static ApiMessage response(ErrorCode error) {
    return WriteDelegationTokenResponse.builder().errorCode(error.code()).build();
  }

  static List<ClaimedGroup> claimed(Collection<String> names) {
    return names.stream().map(name -> ClaimedGroup.builder().name(name).build()).toList();
  }
}
