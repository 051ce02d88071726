package io.millrace.broker.config;

import io.millrace.security.sasl.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// How clients log in at a listener.
///
/// @param mechanisms the SASL mechanisms to choose from
/// @param users those in the JAAS configuration, beside the stored ones
/// @param own how this node logs in at the same listener of others; empty if it cannot
/// @param ownUser the user as which it does
/// @param tokens which tokens are taken, if the listener has OAUTHBEARER
/// @param maxSessions `connections.max.reauth.ms` of each mechanism: after so long a client has to
///   authenticate again; zero is never
/// @param maxRequestBytes `sasl.server.max.receive.size`: the largest request before a login
/// @param failureDelay `connection.failed.authentication.delay.ms`
public record LoginSettings(
    List<String> mechanisms,
    ConfiguredUsers users,
    Optional<Credentials> own,
    Optional<String> ownUser,
    Optional<TokenSettings> tokens,
    SortedMap<String, Duration> maxSessions,
    int maxRequestBytes,
    Duration failureDelay) {
  /// Names no secret.
  @Override
  public String toString() {
    return "logins by " + mechanisms;
  }
}
