package io.millrace.security.sasl;

import java.util.Optional;

/// An account that a client can log in to with SCRAM.
///
/// @param user who the client is then
/// @param endMs up to when that holds, in milliseconds since the Unix epoch, if not for ever
public record ScramAccount(String user, ScramCredential credential, Optional<Long> endMs) {
  /// Finds accounts.
  @FunctionalInterface
  public interface Directory {
    /// Finds one by its name.
    ///
    /// @param isToken whether the name is the id of a delegation token (KIP-48), not a user
    Optional<ScramAccount> find(String name, boolean isToken);
  }
}
