package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;

/// The client side of OAUTHBEARER (RFC 7628).
public record OAuthBearerClient(String token) implements ClientExchange {
  @Override
  public byte[] first() {
    return ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean isDone() {
    return true;
  }

  @Override
  public byte[] next(byte[] challenge) throws LoginException {
    if (challenge.length > 0) {
      throw new LoginException(
          "the server rejected the token: " + new String(challenge, StandardCharsets.UTF_8));
    }
    return new byte[0];
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return OAuthBearerServer.MECHANISM;
  }
}
