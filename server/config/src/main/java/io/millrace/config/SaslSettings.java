package io.millrace.config;

import io.millrace.config.identity.KerberosSettings;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.OAuthBearerServer;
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
/// @param providers the identity providers whose users are accepted
/// @param maxSessions `connections.max.reauth.ms` of each mechanism: the time after which a client
///   must reauthenticate; zero means never
/// @param maxRequestBytes `sasl.server.max.receive.size`: the largest request before authentication
/// @param failureDelay `connection.failed.authentication.delay.ms`
public record SaslSettings(
    List<String> mechanisms,
    ConfiguredUsers users,
    Optional<Credentials> own,
    Optional<String> ownUser,
    Providers providers,
    SortedMap<String, Duration> maxSessions,
    int maxRequestBytes,
    Duration failureDelay) {
  /// The settings of OAUTHBEARER and GSSAPI, if the listener has them.
  public record Providers(Optional<OAuthSettings> tokens, Optional<KerberosSettings> kerberos) {}

  public Optional<OAuthSettings> tokens() {
    return providers.tokens;
  }

  public Optional<KerberosSettings> kerberos() {
    return providers.kerberos;
  }

  /// Whether clients authenticate with passwords.
  public boolean takesPasswords() {
    return mechanisms.stream().anyMatch(SaslSettings::hasPasswords);
  }

  /// Whether a supported mechanism is PLAIN or SCRAM.
  public static boolean hasPasswords(String mechanism) {
    return !mechanism.equals(OAuthBearerServer.MECHANISM) && !mechanism.equals(Gssapi.MECHANISM);
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "authentication by " + mechanisms;
  }
}
