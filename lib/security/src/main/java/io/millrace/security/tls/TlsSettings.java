package io.millrace.security.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// The TLS settings of a client or a server.
///
/// @param own the key store: the key and certificate that this side presents; required for a server
/// @param trusted the trust store: the accepted certificate authorities; by default the JDK's
/// @param clients whether a server requests or requires client certificates (mTLS)
/// @param protocols the allowed versions, such as `TLSv1.3`; by default the JDK's
/// @param ciphers the allowed cipher suites; by default the JDK's
/// @param checksHost whether a client verifies the server's host name against its certificate
public record TlsSettings(
    Optional<StoreSource> own,
    Optional<StoreSource> trusted,
    ClientCertificates clients,
    List<String> protocols,
    List<String> ciphers,
    boolean checksHost) {

  /// Whether clients must present a certificate (mTLS).
  public enum ClientCertificates {
    NONE,
    REQUESTED,
    REQUIRED
  }

  /// For a client that trusts the JDK's default certificate authorities.
  public static TlsSettings client() {
    return new TlsSettings(
        Optional.empty(), Optional.empty(), ClientCertificates.NONE, List.of(), List.of(), true);
  }

  /// Parses the `ssl.*` settings of Kafka's clients. Others are ignored.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static TlsSettings of(Map<String, String> settings) {
    return new TlsSettings(
        source(
            settings,
            "ssl.keystore",
            find(settings, "ssl.keystore.key")
                .map(
                    key ->
                        key + "\n" + settings.getOrDefault("ssl.keystore.certificate.chain", ""))),
        source(settings, "ssl.truststore", find(settings, "ssl.truststore.certificates")),
        ClientCertificates.NONE,
        list(settings, "ssl.enabled.protocols"),
        list(settings, "ssl.cipher.suites"),
        !settings.getOrDefault("ssl.endpoint.identification.algorithm", "https").isBlank());
  }

  private static Optional<String> find(Map<String, String> settings, String name) {
    return Optional.ofNullable(settings.get(name)).filter(value -> !value.isBlank());
  }

  private static List<String> list(Map<String, String> settings, String name) {
    return find(settings, name).stream()
        .flatMap(text -> Stream.of(text.split(",", -1)))
        .map(String::strip)
        .toList();
  }

  private static Optional<StoreSource> source(
      Map<String, String> settings, String prefix, Optional<String> text) {
    Optional<String> file = find(settings, prefix + ".location");
    return file.isEmpty() && text.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StoreSource(
                settings.getOrDefault(prefix + ".type", "JKS").strip(),
                file.map(String::strip).map(Path::of),
                text,
                Optional.ofNullable(settings.get(prefix + ".password")),
                Optional.ofNullable(settings.get("ssl.key.password"))));
  }

  /// The parameters of an engine, with these versions and cipher suites.
  SSLParameters parameters(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    if (!protocols.isEmpty()) {
      parameters.setProtocols(protocols.toArray(String[]::new));
    }
    if (!ciphers.isEmpty()) {
      parameters.setCipherSuites(ciphers.toArray(String[]::new));
    }
    return parameters;
  }

  /// These settings with the key store and the trust store of `other`.
  public TlsSettings withStoresOf(TlsSettings other) {
    return new TlsSettings(other.own, other.trusted, clients, protocols, ciphers, checksHost);
  }

  public TlsSettings withOwn(StoreSource source) {
    return new TlsSettings(Optional.of(source), trusted, clients, protocols, ciphers, checksHost);
  }

  public TlsSettings withTrusted(StoreSource source) {
    return new TlsSettings(own, Optional.of(source), clients, protocols, ciphers, checksHost);
  }

  public TlsSettings withClients(ClientCertificates asked) {
    return new TlsSettings(own, trusted, asked, protocols, ciphers, checksHost);
  }

  public TlsSettings withoutHostCheck() {
    return new TlsSettings(own, trusted, clients, protocols, ciphers, false);
  }
}
