package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslAuthenticateResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Passes SASL messages without headers (KIP-43) to the handler of SaslAuthenticate. Used by the
/// reading task of a connection.
public final class HeaderlessSasl {
  private static final short ANY_VERSION = 0;

  private final ApiRegistry apis;
  private final Caller caller;

  public HeaderlessSasl(ApiRegistry apis, Caller caller) {
    this.apis = apis;
    this.caller = caller;
  }

  /// Returns the response to a message. Empty if authentication has failed and the connection must
  /// close.
  public Optional<ByteBuffer> answer(ByteBuffer message) throws IOException, InterruptedException {
    ApiHandler<ApiMessage> handler = apis.find(ApiKey.SASL_AUTHENTICATE.id()).orElseThrow();
    Reply reply =
        handler.handle(
            SaslAuthenticateRequest.builder().authBytes(message).build(),
            new RequestContext(ANY_VERSION, "", caller));
    if (!(reply instanceof Reply.Now(SaslAuthenticateResponse response, boolean _))
        || response.errorCode() != ErrorCode.NONE.code()) {
      return Optional.empty();
    }
    return Optional.of(response.authBytes());
  }
}
