package io.millrace.metadata.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds security settings that would have no effect. If a broker ignored them, it would be open
/// while its operator believes that it is protected.
///
/// Each setting is checked on its own. A setting without effect passes if it protects nothing, or
/// if its value asks for what the broker does anyway. An unknown name that begins with `ssl.` or
/// `sasl.` cannot be checked, and is refused.
public final class Protection {
  private static final String KAFKA = "org.apache.kafka.common.security.";
  private static final String STRIMZI = "io.strimzi.kafka.oauth.";

  /// The protection that a setting asks for, by the name of the setting.
  private static final Map<String, String> ASKED =
      Map.of(
          "create.topic.policy.class.name", "a policy for new topics",
          "alter.config.policy.class.name", "a policy for settings",
          "principal.builder.class", "custom principal names",
          "client.quota.callback.class", "quotas",
          "security.providers", "security providers",
          "security.protocol", "encryption or authentication");

  /// Settings that protect nothing here, whatever their value.
  private static final List<String> HARMLESS =
      List.of(
          // A node gets a new ticket when it needs one.
          "sasl.kerberos.kinit.cmd",
          "sasl.kerberos.min.time.before.relogin",
          "sasl.kerberos.ticket.renew.jitter",
          "sasl.kerberos.ticket.renew.window.factor",
          // How a node would obtain a token for itself, which it never does.
          "sasl.login.connect.timeout.ms",
          "sasl.login.read.timeout.ms",
          "sasl.login.refresh.buffer.seconds",
          "sasl.login.refresh.min.period.seconds",
          "sasl.login.refresh.window.factor",
          "sasl.login.refresh.window.jitter",
          "sasl.login.retry.backoff.max.ms",
          "sasl.login.retry.backoff.ms",
          "sasl.oauthbearer.assertion.algorithm",
          "sasl.oauthbearer.assertion.claim.aud",
          "sasl.oauthbearer.assertion.claim.exp.seconds",
          "sasl.oauthbearer.assertion.claim.iss",
          "sasl.oauthbearer.assertion.claim.jti.include",
          "sasl.oauthbearer.assertion.claim.nbf.seconds",
          "sasl.oauthbearer.assertion.claim.sub",
          "sasl.oauthbearer.assertion.file",
          "sasl.oauthbearer.assertion.private.key.file",
          "sasl.oauthbearer.assertion.private.key.passphrase",
          "sasl.oauthbearer.assertion.template.file",
          "sasl.oauthbearer.client.credentials.client.id",
          "sasl.oauthbearer.client.credentials.client.secret",
          "sasl.oauthbearer.header.urlencode",
          "sasl.oauthbearer.jwt.retriever.class",
          "sasl.oauthbearer.scope",
          "sasl.oauthbearer.token.endpoint.url",
          // Kafka's own authorizer ignores scopes too.
          "sasl.oauthbearer.scope.claim.name",
          // The start scripts of Kafka's and Confluent's images derive the real settings from
          // these.
          "ssl.key.credentials",
          "ssl.keystore.credentials",
          "ssl.keystore.filename",
          "ssl.truststore.credentials",
          "ssl.truststore.filename");

  /// Values, besides the default, that ask for no more than the broker does.
  private static final Map<String, List<String>> FULFILLED =
      Map.ofEntries(
          Map.entry(
              "principal.builder.class",
              classes(
                  "auth.DefaultPrincipalBuilder", STRIMZI + "server.OAuthKafkaPrincipalBuilder")),
          Map.entry("security.protocol", List.of("PLAINTEXT")),
          Map.entry(
              "sasl.client.callback.handler.class",
              classes(
                  "authenticator.SaslClientCallbackHandler",
                  "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler")),
          Map.entry(
              "sasl.login.callback.handler.class",
              classes(
                  STRIMZI + "client.JaasClientOauthLoginCallbackHandler",
                  "oauthbearer.OAuthBearerLoginCallbackHandler",
                  "oauthbearer.secured.OAuthBearerLoginCallbackHandler",
                  "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler")),
          Map.entry(
              "sasl.login.class",
              classes(
                  "authenticator.DefaultLogin",
                  "kerberos.KerberosLogin",
                  "oauthbearer.internals.OAuthBearerRefreshingLogin")),
          Map.entry(
              "sasl.oauthbearer.jwt.validator.class", classes("oauthbearer.BrokerJwtValidator")),
          Map.entry(
              "sasl.server.callback.handler.class",
              classes(
                  STRIMZI + "server.JaasServerOauthValidatorCallbackHandler",
                  "authenticator.SaslServerCallbackHandler",
                  "oauthbearer.OAuthBearerValidatorCallbackHandler",
                  "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                  "plain.internals.PlainServerCallbackHandler",
                  "scram.internals.ScramServerCallbackHandler")),
          Map.entry("ssl.engine.factory.class", classes("ssl.DefaultSslEngineFactory")),
          Map.entry("ssl.keymanager.algorithm", List.of("PKIX", "NewSunX509")),
          // This names an SSLContext of the JDK; ssl.enabled.protocols selects the versions.
          Map.entry("ssl.protocol", List.of("TLS", "TLSv1", "TLSv1.1", "TLSv1.2", "SSL")),
          Map.entry("ssl.provider", List.of("SunJSSE")),
          Map.entry(
              "ssl.secure.random.implementation",
              List.of(
                  "SHA1PRNG", "DRBG", "NativePRNG", "NativePRNGBlocking", "NativePRNGNonBlocking")),
          Map.entry("ssl.trustmanager.algorithm", List.of("SunPKIX", "SunX509", "X509", "X.509")));

  private Protection() {}

  private static List<String> classes(String... names) {
    return Stream.of(names).map(name -> name.startsWith(STRIMZI) ? name : KAFKA + name).toList();
  }

  /// Returns an error message if the setting asks for protection that it would not get; empty
  /// otherwise. The name need not be a broker setting: client settings are checked too.
  public static Optional<String> validationError(String name, String value) {
    SettingName split = SettingName.of(name);
    Optional<SecurityScope> scope = SecurityScope.of(split.setting());
    if (scope.isPresent()) {
      return scope.get().validationError(split).map(why -> name + " " + why);
    }
    Optional<ConfigDefinition> key = split.definition();

    Optional<String> misplaced = key.isPresent() ? Optional.empty() : misplaced(name);
    if (misplaced.isPresent()) {
      return Optional.of(
          "%s has no effect: the prefixes of %s are listener.name.<listener>. and listener.name.<listener>.<mechanism>., with no dot in either name"
              .formatted(name, misplaced.get()));
    }
    String given = value.strip();
    if (isHarmless(split.setting(), key, given)) {
      return Optional.empty();
    }
    boolean mayBeSecret =
        key.map(ConfigDefinition::isSensitive).orElse(!ASKED.containsKey(split.setting()));
    return asked(split.setting())
        .map(
            asked ->
                "%s: %sasks for %s in a way that this version does not have"
                    .formatted(name, mayBeSecret ? "" : "'" + given + "' ", asked));
  }

  /// The security setting at the end of an unknown name that looks like a malformed listener
  /// prefix. Other prefixes belong to plug-ins, which have clients of their own.
  private static Optional<String> misplaced(String name) {
    if (!name.matches("(?i)(listeners?|plain|scram[-._]sha[-._]\\d+|oauthbearer|gssapi)\\..*")) {
      return Optional.empty();
    }
    for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      if (SecurityScope.of(name.substring(dot + 1)).isPresent()) {
        return Optional.of(name.substring(dot + 1));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> asked(String setting) {
    if (setting.startsWith("ssl.")) {
      return Optional.of("encryption");
    }
    if (setting.startsWith("sasl.") || setting.startsWith("console.sso.")) {
      return Optional.of("authentication");
    }
    return Optional.ofNullable(ASKED.get(setting));
  }

  private static boolean isHarmless(String setting, Optional<ConfigDefinition> key, String value) {
    return value.isEmpty()
        || value.equalsIgnoreCase("null")
        || HARMLESS.contains(setting)
        || key.flatMap(ConfigDefinition::defaultText).filter(value::equalsIgnoreCase).isPresent()
        || FULFILLED.getOrDefault(setting, List.of()).stream().anyMatch(value::equalsIgnoreCase);
  }
}
