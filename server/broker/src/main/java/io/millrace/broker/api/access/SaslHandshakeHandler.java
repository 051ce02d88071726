package io.millrace.broker.api.access;

import io.millrace.listeners.login.AuthenticationSession;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SaslHandshakeRequest;
import io.millrace.protocol.message.SaslHandshakeResponse;

/// Starts the SASL authentication of a client (KIP-43, KIP-152).
///
/// Versions: after a version 0 handshake, SASL messages come without headers, as from kafka-python
/// before 2.1 and Sarama before 1.41; after version 1, as SaslAuthenticate.
final class SaslHandshakeHandler implements ApiHandler<SaslHandshakeRequest> {
  private static final short FIRST_WITH_HEADERS = 1;

  @Override
  public ApiKey api() {
    return ApiKey.SASL_HANDSHAKE;
  }

  @Override
  public Reply handle(SaslHandshakeRequest request, RequestContext context) {
    AuthenticationSession login = context.caller().authentication();
    ErrorCode error = login.begin(request.mechanism(), context.version() >= FIRST_WITH_HEADERS);
    return new Reply.Now(
        SaslHandshakeResponse.builder()
            .errorCode(error.code())
            .mechanisms(login.mechanisms())
            .build());
  }
}
