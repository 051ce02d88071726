package io.millrace.config;

import io.millrace.security.tls.TlsSettings;
import java.util.Optional;

/// The TLS and SASL settings of a listener. This node also uses them as a client, when it connects
/// to the listener of the same name on other nodes.
///
/// @param tls how connections are encrypted, if at all
/// @param names `ssl.principal.mapping.rules`: maps a certificate to a user name
/// @param sasl how clients authenticate by SASL, if they must
/// @param stores the settings that the stores in `tls` were built from
public record ListenerSecurity(
    Protocol protocol,
    Optional<TlsSettings> tls,
    PrincipalMappingRules names,
    Optional<SaslSettings> sasl,
    Optional<ListenerStores> stores) {
  /// For a listener that admits any client.
  public static final ListenerSecurity NONE =
      new ListenerSecurity(
          Protocol.PLAINTEXT,
          Optional.empty(),
          PrincipalMappingRules.DEFAULT,
          Optional.empty(),
          Optional.empty());
}
