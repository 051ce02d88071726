package io.millrace.security.sasl;

import java.util.Optional;

/// The server side of one SASL authentication.
public interface ServerExchange {
  /// Returns the response to a client message. Throws [LoginException] if authentication fails.
  byte[] respond(byte[] message) throws LoginException;

  /// The authenticated user; empty until authentication succeeds.
  Optional<String> user();

  /// Whether the client authenticated with a delegation token (KIP-48) instead of its own password.
  default boolean usesDelegationToken() {
    return false;
  }

  /// The id of the delegation token, if one was used.
  default Optional<String> tokenId() {
    return Optional.empty();
  }

  /// When the authentication expires, in milliseconds since the Unix epoch; empty if never.
  default Optional<Long> expiryMs() {
    return Optional.empty();
  }
}
