package io.millrace.config;

import io.millrace.config.identity.KerberosSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.sasl.JaasLine;
import io.millrace.security.sasl.OAuthBearerServer;
import io.millrace.security.sasl.Scram;
import io.millrace.security.tls.TlsSettings;
import io.millrace.security.tls.TlsSettings.ClientCertificates;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;

/// Reads the TLS and SASL settings of listeners. A setting with the prefix
/// `listener.name.<listener>.` applies to that listener, one without it to all. Some may have the
/// prefix of a mechanism after that ([io.millrace.metadata.config.SecurityScope]).
final class SecurityParser {
  private static final String PLAIN = "PLAIN";

  /// The supported mechanisms, in order of preference.
  private static final List<String> MECHANISMS =
      List.of(
          Scram.SHA_512.mechanism(),
          Scram.SHA_256.mechanism(),
          PLAIN,
          OAuthBearerServer.MECHANISM,
          Gssapi.MECHANISM);

  private final ServerProperties properties;

  SecurityParser(ServerProperties properties) {
    this.properties = properties;
  }

  /// The security of one of this node's listeners.
  ///
  /// @param ownMechanism the setting that names the mechanism with which this node authenticates to
  ///   the same listener of other nodes
  ListenerSecurity ofOwn(String listener, Protocol protocol, ConfigKey<String> ownMechanism) {
    Config config = properties.ofListener(listener);
    ListenerSecurity security =
        of(
            listener,
            protocol,
            clients(listener, protocol.usesSasl(), config),
            protocol.usesSasl()
                ? Optional.of(logins(listener, enabled(listener, config), ownMechanism, true))
                : Optional.empty());
    if (protocol.isEncrypted() && security.tls().flatMap(TlsSettings::own).isEmpty()) {
      throw properties.invalidValue(
          BrokerKeys.LISTENERS,
          "has %s with TLS, which needs a key with a certificate: set %s or %s"
              .formatted(listener, BrokerKeys.SSL_KEYSTORE_LOCATION, BrokerKeys.SSL_KEYSTORE_KEY));
    }
    return security;
  }

  /// The same for a listener that only other nodes have. This node needs only the mechanism that it
  /// authenticates with there.
  ListenerSecurity ofOthers(String listener, Protocol protocol, ConfigKey<String> ownMechanism) {
    Config config = properties.ofListener(listener);
    // The setting without a prefix may be meant for this node's own listeners only.
    ClientCertificates clients = clients(listener, true, config);
    if (!protocol.usesSasl()) {
      return of(listener, protocol, clients, Optional.empty());
    }
    List<String> mechanisms =
        given(config, ownMechanism)
            .filter(MECHANISMS::contains)
            .map(List::of)
            .orElseGet(() -> enabled(listener, config));
    return of(
        listener,
        protocol,
        clients,
        Optional.of(logins(listener, mechanisms, ownMechanism, false)));
  }

  /// The same for pages over HTTPS. Browsers and Prometheus seldom have a certificate, so one is
  /// required only if that is configured for the pages specifically.
  ListenerSecurity ofPages(String listener) {
    ClientCertificates clients = clients(listener, false, properties.ofListener(listener));
    boolean isForKafka =
        clients == ClientCertificates.REQUIRED && !hasOwn(listener, BrokerKeys.SSL_CLIENT_AUTH);
    return of(
        listener,
        Protocol.SSL,
        isForKafka ? ClientCertificates.REQUESTED : clients,
        Optional.empty());
  }

  private ListenerSecurity of(
      String listener,
      Protocol protocol,
      ClientCertificates clients,
      Optional<SaslSettings> logins) {
    if (!protocol.isEncrypted()) {
      return new ListenerSecurity(
          protocol, Optional.empty(), PrincipalMappingRules.DEFAULT, logins, Optional.empty());
    }
    Config config = properties.ofListener(listener);
    ListenerStores stores =
        new ListenerStores(
                listener,
                new TreeMap<>(),
                config.get(BrokerKeys.SSL_ALLOW_DN_CHANGES),
                config.get(BrokerKeys.SSL_ALLOW_SAN_CHANGES))
            .with(StoreKeys.general(properties.config().given()))
            .with(StoreKeys.ofListener(properties.ofListeners(), listener));
    TlsSettings sources = stores.sources();
    TlsSettings tls =
        new TlsSettings(
            sources.own(),
            sources.trusted(),
            clients,
            config.get(BrokerKeys.SSL_ENABLED_PROTOCOLS),
            config.get(BrokerKeys.SSL_CIPHER_SUITES),
            !config.find(BrokerKeys.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM).orElse("").isBlank());
    return new ListenerSecurity(
        protocol, Optional.of(tls), names(listener, config), logins, Optional.of(stores));
  }

  private PrincipalMappingRules names(String listener, Config config) {
    String setting = BrokerKeys.SSL_PRINCIPAL_MAPPING_RULES.name();
    String rules = config.get(BrokerKeys.SSL_PRINCIPAL_MAPPING_RULES);
    try {
      return PrincipalMappingRules.parse(rules);
    } catch (IllegalArgumentException e) {
      String name = properties.nameOfListener(listener, setting).orElse(setting);
      throw properties.errorAt(
          name,
          "%s: '%s' must be rules as RULE:pattern/replacement/L or DEFAULT, separated by commas"
              .formatted(name, rules));
    }
  }

  /// If clients authenticate in another way, they need a certificate only if that is set for this
  /// specific listener (KIP-684). The unprefixed setting is often meant for inter-broker traffic.
  private ClientCertificates clients(String listener, boolean hasOtherWay, Config config) {
    return hasOtherWay && !hasOwn(listener, BrokerKeys.SSL_CLIENT_AUTH)
        ? ClientCertificates.NONE
        : ClientCertificates.valueOf(
            config.get(BrokerKeys.SSL_CLIENT_AUTH).toUpperCase(Locale.ROOT));
  }

  private boolean hasOwn(String listener, ConfigKey<?> setting) {
    return properties.nameOfListener(listener, setting.name()).isPresent();
  }

  private List<String> enabled(String listener, Config config) {
    List<String> mechanisms =
        config.get(BrokerKeys.SASL_ENABLED_MECHANISMS).stream()
            .map(name -> name.toUpperCase(Locale.ROOT))
            .toList();
    for (String mechanism : mechanisms) {
      if (!MECHANISMS.contains(mechanism)) {
        throw properties.invalidValue(
            BrokerKeys.LISTENERS,
            "has %s, where clients would authenticate by %s, which this version does not have: set %s to some of %s"
                .formatted(
                    listener,
                    mechanism,
                    BrokerKeys.SASL_ENABLED_MECHANISMS,
                    String.join(",", MECHANISMS)));
      }
    }
    return mechanisms;
  }

  /// @param isServed whether clients authenticate at this node
  private SaslSettings logins(
      String listener, List<String> mechanisms, ConfigKey<String> ownMechanism, boolean isServed) {
    Config config = properties.ofListener(listener);
    ListenerJaas jaas = new ListenerJaas(properties, listener, mechanisms);
    if (isServed) {
      jaas.warnOfIdleOptions();
    }
    Optional<ListenerJaas.Entry> own = jaas.own(given(config, ownMechanism));
    Config ofKerberos = properties.ofMechanism(listener, Gssapi.MECHANISM);
    if (mechanisms.contains(Gssapi.MECHANISM) && jaas.of(Gssapi.MECHANISM).isEmpty()) {
      throw properties.invalidValue(
          BrokerKeys.LISTENERS,
          "has %s, where clients would authenticate by GSSAPI, which needs a Krb5LoginModule in the JAAS configuration. For other mechanisms, set %s"
              .formatted(listener, BrokerKeys.SASL_ENABLED_MECHANISMS));
    }
    TreeMap<String, Duration> maxSessions = new TreeMap<>();
    for (String mechanism : mechanisms) {
      long ms =
          properties.ofMechanism(listener, mechanism).get(BrokerKeys.CONNECTIONS_MAX_REAUTH_MS);
      maxSessions.put(mechanism, Duration.ofMillis(Math.clamp(ms, 0, Config.FOREVER.toMillis())));
    }
    return new SaslSettings(
        mechanisms,
        jaas.users(),
        own.flatMap(
            entry ->
                entry.isKerberos()
                    ? Optional.of(KerberosSettings.login(ofKerberos, entry.line()))
                    : entry.line().credentials(entry.mechanism())),
        own.map(ListenerJaas.Entry::line)
            .filter(line -> !line.isDelegationToken())
            .flatMap(JaasLine::username),
        new SaslSettings.Providers(
            isServed && mechanisms.contains(OAuthBearerServer.MECHANISM)
                ? Optional.of(
                    OAuthSettings.of(
                        listener,
                        properties.ofMechanism(listener, OAuthBearerServer.MECHANISM),
                        jaas.of(OAuthBearerServer.MECHANISM)))
                : Optional.empty(),
            jaas.of(Gssapi.MECHANISM)
                .filter(_ -> isServed)
                .map(entry -> KerberosSettings.of(ofKerberos, entry.line(), entry.origin()))),
        maxSessions,
        config.get(BrokerKeys.SASL_SERVER_MAX_RECEIVE_SIZE),
        config.get(BrokerKeys.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
  }

  private static Optional<String> given(Config config, ConfigKey<String> mechanism) {
    return config.isGiven(mechanism)
        ? Optional.of(config.get(mechanism).toUpperCase(Locale.ROOT))
        : Optional.empty();
  }
}
