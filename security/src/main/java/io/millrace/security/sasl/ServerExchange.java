package io.millrace.security.sasl;

import java.util.Optional;

/// The server's side of one login.
public interface ServerExchange {
  /// What the server answers. Throws [LoginException] if it refuses.
  byte[] answer(byte[] message) throws LoginException;

  /// Who has logged in; empty until then.
  Optional<String> user();

  /// Whether the client has shown a delegation token (KIP-48), not a password of its own.
  default boolean isByToken() {
    return false;
  }

  /// The id of that token.
  default Optional<String> tokenId() {
    return Optional.empty();
  }

  /// Up to when that holds, in milliseconds since the Unix epoch, if it does not hold for ever.
  default Optional<Long> endMs() {
    return Optional.empty();
  }
}
