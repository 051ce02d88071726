package io.millrace.broker.api.access;

import io.millrace.host.Clock;
import io.millrace.listeners.login.AuthenticationSession;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslAuthenticateResponse;
import io.millrace.security.sasl.LoginException;
import java.nio.ByteBuffer;

/// Continues the SASL authentication of a client (KIP-152, KIP-368). A rejected client gets no
/// reason, and has to reconnect.
final class SaslAuthenticateHandler implements ApiHandler<SaslAuthenticateRequest> {
  private final Clock clock;
  private final Notices notices;

  SaslAuthenticateHandler(Clock clock) {
    this.clock = clock;
    this.notices = new Notices(clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.SASL_AUTHENTICATE;
  }

  @Override
  public Reply handle(SaslAuthenticateRequest request, RequestContext context)
      throws InterruptedException {
    AuthenticationSession login = context.caller().authentication();
    if (login.mechanisms().isEmpty()) {
      return new Reply.Now(
          refusal(ErrorCode.ILLEGAL_SASL_STATE, "no authentication is needed here"));
    }
    byte[] message = new byte[request.authBytes().remaining()];
    request.authBytes().duplicate().get(message);
    try {
      byte[] answer = login.answer(message);
      return new Reply.Now(
          SaslAuthenticateResponse.builder()
              .authBytes(ByteBuffer.wrap(answer))
              .sessionLifetimeMs(login.lifetime().toMillis())
              .build());
    } catch (LoginException e) {
      notices.log(
          context.caller().address().host() + " " + e.getMessage(),
          "Failed authentication from %s at listener %s: %s"
              .formatted(context.caller().address(), context.listener(), e.getMessage()));
      clock.sleep(login.failureDelay());
      if (e.isTemporary()) {
        return new Reply.Close("the client may retry its authentication");
      }
      return new Reply.Now(
          refusal(
              ErrorCode.SASL_AUTHENTICATION_FAILED,
              login.usesPassword()
                  ? "wrong user name or password"
                  : "the credentials are refused; the node's log says why"),
          true);
    }
  }

  private static SaslAuthenticateResponse refusal(ErrorCode error, String message) {
    return SaslAuthenticateResponse.builder().errorCode(error.code()).errorMessage(message).build();
  }
}
