package io.millrace.security;

import io.millrace.host.Host;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.kerberos.KerberosLogin;
import io.millrace.security.oauth.TokenSource;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.JaasLine;
import io.millrace.security.sasl.OAuthBearerServer;
import io.millrace.security.sasl.Scram;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// How a client secures its connections.
///
/// @param tls the TLS settings, if connections are encrypted
/// @param credentials the SASL credentials, if the client authenticates
public record ClientSecurity(Optional<TlsSettings> tls, Optional<Credentials> credentials) {
  public static final ClientSecurity NONE = new ClientSecurity(Optional.empty(), Optional.empty());

  /// Parses the security settings of Kafka's clients: `security.protocol`, `sasl.*` and `ssl.*`.
  /// Others are ignored.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static ClientSecurity of(Map<String, String> settings) {
    String protocol =
        settings.getOrDefault("security.protocol", "PLAINTEXT").strip().toUpperCase(Locale.ROOT);
    return switch (protocol) {
      case "PLAINTEXT" -> NONE;
      case "SSL" -> new ClientSecurity(Optional.of(TlsSettings.of(settings)), Optional.empty());
      case "SASL_PLAINTEXT" -> new ClientSecurity(Optional.empty(), Optional.of(login(settings)));
      case "SASL_SSL" ->
          new ClientSecurity(Optional.of(TlsSettings.of(settings)), Optional.of(login(settings)));
      default ->
          throw new IllegalArgumentException(
              "security.protocol: '"
                  + protocol
                  + "' must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
    };
  }

  /// Returns a host whose connections use TLS, if TLS is configured.
  ///
  /// @param warnings receives a message when a renewed certificate cannot be used
  /// @throws IOException with a message for the user if the keys or certificates cannot be used
  public Host protect(Host host, Consumer<String> warnings) throws IOException {
    return tls.isEmpty()
        ? host
        : host.with(new Tls(host.disk(), host.clock(), tls.get(), warnings).over(host.net()));
  }

  private static Credentials login(Map<String, String> settings) {
    String mechanism = settings.getOrDefault("sasl.mechanism", "GSSAPI").strip();
    String text = settings.getOrDefault("sasl.jaas.config", "");
    Optional<JaasLine> line = text.isBlank() ? Optional.empty() : Optional.of(parse(text));
    if (mechanism.equals(Gssapi.MECHANISM)) {
      return KerberosLogin.of(settings, line);
    }
    if (mechanism.equals(OAuthBearerServer.MECHANISM)) {
      return new TokenSource(settings, line.isEmpty() ? Map.of() : line.get().options());
    }
    if (!mechanism.equals("PLAIN") && Scram.forMechanism(mechanism).isEmpty()) {
      throw new IllegalArgumentException(
          "sasl.mechanism: '%s' must be SCRAM-SHA-512, SCRAM-SHA-256, PLAIN, OAUTHBEARER or GSSAPI"
              .formatted(mechanism));
    }
    if (mechanism.equals("PLAIN") && line.filter(JaasLine::isDelegationToken).isPresent()) {
      throw new IllegalArgumentException(
          "sasl.jaas.config: tokenauth needs sasl.mechanism SCRAM-SHA-512 or SCRAM-SHA-256");
    }
    return line.flatMap(given -> given.credentials(mechanism))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "sasl.jaas.config must name a user, as ...ScramLoginModule required"
                        + " username=\"alice\" password=\"...\";"));
  }

  private static JaasLine parse(String text) {
    try {
      return JaasLine.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("sasl.jaas.config: " + e.getMessage(), e);
    }
  }
}
