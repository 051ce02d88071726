package io.millrace.security.sasl;

import java.util.Optional;

/// An account that a client can authenticate as with SCRAM.
///
/// @param user the authenticated user name
/// @param expiryMs when the authentication expires, in milliseconds since the Unix epoch; empty if
///   never
public record ScramAccount(String user, ScramCredential credential, Optional<Long> expiryMs) {
  /// Finds accounts.
  @FunctionalInterface
  public interface Directory {
    /// Finds one by its name.
    ///
    /// @param isToken whether the name is the id of a delegation token (KIP-48), not a user
    Optional<ScramAccount> find(String name, boolean isToken);
  }
}
