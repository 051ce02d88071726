package io.millrace.broker.config;

import io.millrace.security.tls.TlsSettings;
import java.util.Optional;

/// The settings of a listener for TLS and logins. This node also uses them as a client, when it
/// connects to the listener of the same name on other nodes.
///
/// @param tls how connections are encrypted, if they are
/// @param names `ssl.principal.mapping.rules`: how a certificate becomes the name of a user
/// @param logins how clients log in, if they have to
/// @param stores the settings that the stores in `tls` were made of
public record ListenerSecurity(
    Protocol protocol,
    Optional<TlsSettings> tls,
    CertificateNames names,
    Optional<LoginSettings> logins,
    Optional<ListenerStores> stores) {
  /// For a listener that lets everybody in.
  public static final ListenerSecurity NONE =
      new ListenerSecurity(
          Protocol.PLAINTEXT,
          Optional.empty(),
          CertificateNames.DEFAULT,
          Optional.empty(),
          Optional.empty());
}
