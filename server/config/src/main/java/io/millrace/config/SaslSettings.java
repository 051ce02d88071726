package io.millrace.config;

import io.millrace.security.sasl.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// How clients authenticate by SASL on a listener.
///
/// @param mechanisms the enabled SASL mechanisms
/// @param users the users in the JAAS configuration, in addition to the stored ones
/// @param own how this node authenticates to the same listener of other nodes; empty if it cannot
/// @param ownUser the user that it authenticates as
/// @param tokens which OAuth tokens are accepted, if the listener has OAUTHBEARER
/// @param maxSessions `connections.max.reauth.ms` of each mechanism: the time after which a client
///   must reauthenticate; zero means never
/// @param maxRequestBytes `sasl.server.max.receive.size`: the largest request before authentication
/// @param failureDelay `connection.failed.authentication.delay.ms`
public record SaslSettings(
    List<String> mechanisms,
    ConfiguredUsers users,
    Optional<Credentials> own,
    Optional<String> ownUser,
    Optional<OAuthSettings> tokens,
    SortedMap<String, Duration> maxSessions,
    int maxRequestBytes,
    Duration failureDelay) {
  /// Omits secrets.
  @Override
  public String toString() {
    return "authentication by " + mechanisms;
  }
}
