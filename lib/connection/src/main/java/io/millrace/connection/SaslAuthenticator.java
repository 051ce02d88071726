package io.millrace.connection;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslAuthenticateResponse;
import io.millrace.protocol.message.SaslHandshakeRequest;
import io.millrace.protocol.message.SaslHandshakeResponse;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Authenticates a client's connections with SASL.
final class SaslAuthenticator {
  private static final short HANDSHAKE_VERSION = 1;
  private static final short AUTHENTICATE_VERSION = 2;

  private final Host host;
  private final Credentials credentials;

  SaslAuthenticator(Host host, Credentials credentials) {
    this.host = host;
    this.credentials = credentials;
  }

  /// Authenticates a connection. Returns the deadline for reauthentication.
  ///
  /// @throws LoginException if the node rejects the credentials
  Deadline on(ApiConnection connection, Deadline deadline) throws IOException {
    SaslHandshakeResponse offer =
        (SaslHandshakeResponse)
            connection.call(
                ApiKey.SASL_HANDSHAKE,
                HANDSHAKE_VERSION,
                SaslHandshakeRequest.builder().mechanism(credentials.mechanism()).build(),
                deadline);
    ErrorCode error = ErrorCode.forCode(offer.errorCode());
    if (error != ErrorCode.NONE) {
      throw new LoginException(
          error == ErrorCode.UNSUPPORTED_SASL_MECHANISM
              ? "%s does not support SASL mechanism %s; it supports %s"
                  .formatted(connection.remote(), credentials.mechanism(), offer.mechanisms())
              : connection.remote() + " does not use SASL on this port: " + error);
    }
    try {
      return exchange(connection, deadline);
    } catch (IOException e) {
      throw e;
    } catch (Exception | LinkageError | AssertionError e) {
      // Application code failed, such as a token supplier whose issuer is down. That may be
      // temporary.
      throw new IOException("the credentials for " + connection.remote() + " failed: " + e, e);
    }
  }

  private Deadline exchange(ApiConnection connection, Deadline deadline) throws IOException {
    ClientExchange exchange =
        credentials.begin(
            host,
            connection.remote().host(),
            Long.toHexString(host.entropy().nextLong())
                + Long.toHexString(host.entropy().nextLong()));
    byte[] next = exchange.first();
    while (true) {
      SaslAuthenticateResponse answer = authenticate(connection, next, deadline);
      byte[] challenge = new byte[answer.authBytes().remaining()];
      answer.authBytes().duplicate().get(challenge);
      next = exchange.next(challenge);
      if (exchange.isDone()) {
        return renewal(answer.sessionLifetimeMs());
      }
    }
  }

  private static SaslAuthenticateResponse authenticate(
      ApiConnection connection, byte[] message, Deadline deadline) throws IOException {
    SaslAuthenticateResponse answer =
        (SaslAuthenticateResponse)
            connection.call(
                ApiKey.SASL_AUTHENTICATE,
                AUTHENTICATE_VERSION,
                SaslAuthenticateRequest.builder().authBytes(ByteBuffer.wrap(message)).build(),
                deadline);
    ErrorCode error = ErrorCode.forCode(answer.errorCode());
    if (error != ErrorCode.NONE) {
      String reason = answer.errorMessage();
      throw new LoginException(
          "%s rejected the authentication: %s"
              .formatted(connection.remote(), reason == null ? error.message() : reason));
    }
    return answer;
  }

  /// Reauthenticates well before the session expires on the node.
  private Deadline renewal(long lifetimeMs) {
    return lifetimeMs <= 0
        ? Deadline.NEVER
        : host.clock().deadlineIn(Duration.ofMillis(lifetimeMs * 3 / 4));
  }
}
