package io.millrace.broker.api.controller;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.QuorumMessageRequest;
import io.millrace.protocol.message.QuorumMessageResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Passes messages to the consensus engine in the order in which they arrive on a connection. A
/// closed connection suggests that the other voter is gone.
public final class QuorumMessageHandler implements ApiHandler<QuorumMessageRequest> {
  private final String clusterId;
  private final Receiver receiver;
  private final Runnable onDisconnected;

  /// The consensus engine.
  @FunctionalInterface
  public interface Receiver {
    /// Handles a message and returns the response. The message is valid only during the call.
    ByteBuffer receive(ByteBuffer message) throws IOException, InterruptedException;
  }

  public QuorumMessageHandler(String clusterId, Receiver receiver, Runnable onDisconnected) {
    this.clusterId = clusterId;
    this.receiver = receiver;
    this.onDisconnected = onDisconnected;
  }

  @Override
  public ApiKey api() {
    return ApiKey.QUORUM_MESSAGE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  /// The metadata log must not wait for clients. Its messages stay in the buffer that they were
  /// read into.
  @Override
  public boolean waitsForOtherLargeRequests() {
    return false;
  }

  @Override
  public Reply handle(QuorumMessageRequest request, RequestContext context)
      throws IOException, InterruptedException {
    if (!request.clusterId().equals(clusterId)) {
      return new Reply.Now(failed(ErrorCode.INCONSISTENT_CLUSTER_ID));
    }
    context.caller().connection().whenClosed("messages of the quorum", onDisconnected);
    return new Reply.Now(
        QuorumMessageResponse.builder().content(receiver.receive(request.content())).build());
  }

  private static ApiMessage failed(ErrorCode error) {
    return QuorumMessageResponse.builder()
        .errorCode(error.code())
        .content(ByteBuffer.allocate(0))
        .build();
  }
}
