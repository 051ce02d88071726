package io.millrace.config;

import io.millrace.config.identity.ClaimMapping;
import io.millrace.config.identity.ClaimPath;
import io.millrace.config.identity.StrimziOptions;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.Protection;
import io.millrace.security.oauth.TokenSource;
import io.millrace.security.tls.TlsSettings;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Which OAuth tokens clients can authenticate with (OAUTHBEARER).
///
/// @param keys where the issuer's keys are
/// @param issuer the required issuer; empty accepts any that signs with the keys
/// @param audiences the accepted audiences; empty accepts any
/// @param claims name the user and its groups
/// @param skewSeconds the allowed clock skew of the issuer
/// @param checksType whether the claim `typ` must be `Bearer`
/// @param consoleClient the audience of the console's ID tokens, which are no access tokens
public record OAuthSettings(
    KeySource keys,
    Optional<String> issuer,
    List<String> audiences,
    ClaimMapping claims,
    int skewSeconds,
    boolean checksType,
    Optional<String> consoleClient) {
  private static final List<String> SCHEMES = List.of("https", "http", "file");

  /// @param given the settings of the listener's mechanism
  /// @param module its login module, if it has one
  static OAuthSettings of(String listener, Config given, Optional<ListenerJaas.Entry> module) {
    StrimziOptions strimzi =
        module
            .map(each -> new StrimziOptions(each.origin(), each.line().options()))
            .orElse(new StrimziOptions("", Map.of()));
    Config config = strimzi.over(given);
    String url = config.find(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL).orElse("");
    List<String> audiences = config.get(BrokerKeys.SASL_OAUTHBEARER_EXPECTED_AUDIENCE);
    Optional<String> issuer =
        config.find(BrokerKeys.SASL_OAUTHBEARER_EXPECTED_ISSUER).filter(name -> !name.isEmpty());
    if (url.isBlank()) {
      throw missing(listener, BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL);
    }
    if (audiences.isEmpty() && !config.get(BrokerKeys.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE)) {
      throw missing(listener, BrokerKeys.SASL_OAUTHBEARER_EXPECTED_AUDIENCE);
    }
    if (issuer.isEmpty() && !config.get(BrokerKeys.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER)) {
      throw missing(listener, BrokerKeys.SASL_OAUTHBEARER_EXPECTED_ISSUER);
    }
    return new OAuthSettings(
        new KeySource(
            uri(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL, url, SCHEMES),
            module.map(OAuthSettings::tls).orElse(TlsSettings.client()),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS),
            strimzi.keyLifetime()),
        issuer,
        audiences,
        claims(config, strimzi),
        Math.max(0, config.get(BrokerKeys.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS)),
        strimzi.checksType(),
        config.find(BrokerKeys.CONSOLE_SSO_CLIENT_ID));
  }

  private static ClaimMapping claims(Config config, StrimziOptions strimzi) {
    var user =
        new ClaimMapping.UserClaim(
            new ClaimPath(config.get(BrokerKeys.SASL_OAUTHBEARER_SUB_CLAIM_NAME)),
            config.find(BrokerKeys.SASL_OAUTHBEARER_USER_PREFIX));
    ConfigKey<String> userinfo = BrokerKeys.SASL_OAUTHBEARER_USERINFO_ENDPOINT_URL;
    return new ClaimMapping(
        Stream.concat(Stream.of(user), strimzi.fallback().stream()).toList(),
        config.find(BrokerKeys.SASL_OAUTHBEARER_GROUPS_CLAIM_NAME).flatMap(ClaimPath::of),
        config.get(BrokerKeys.SASL_OAUTHBEARER_GROUP_PREFIX),
        strimzi.delimiter(),
        config
            .find(userinfo)
            .filter(url -> !url.isBlank())
            .map(url -> uri(userinfo, url, List.of("https", "http"))));
  }

  /// How the issuer is reached. As in Kafka, the listener's own `ssl.*` settings do not apply.
  private static TlsSettings tls(ListenerJaas.Entry module) {
    module
        .line()
        .options()
        .forEach(
            (name, value) -> check(module.origin(), name.replaceFirst("^oauth\\.", ""), value));
    try {
      return TlsSettings.of(TokenSource.tlsOptions(module.line().options()));
    } catch (InvalidPathException e) {
      throw new InvalidConfigException(module.origin() + ": '" + e.getInput() + "' is not a path");
    }
  }

  /// Rejects the options of Kafka's validator for unsigned tokens, and TLS options without effect.
  private static void check(String origin, String option, String value) {
    if (option.startsWith("unsecuredValidator")) {
      throw new InvalidConfigException(
          "%s: option %s is for a validator that this version does not have. Tokens are checked by the settings sasl.oauthbearer.*"
              .formatted(origin, option));
    }
    Optional<String> violation =
        option.startsWith("ssl.") ? Protection.validationError(option, value) : Optional.empty();
    if (violation.isPresent()) {
      throw new InvalidConfigException(origin + ": option " + violation.get());
    }
  }

  private static InvalidConfigException missing(String listener, ConfigKey<?> key) {
    return new InvalidConfigException(
        "listener " + listener + " authenticates clients by OAUTHBEARER, and needs " + key);
  }

  private static URI uri(ConfigKey<String> key, String text, List<String> schemes) {
    try {
      URI uri = URI.create(text);
      String place = "file".equals(uri.getScheme()) ? uri.getPath() : uri.getHost();
      if (uri.getScheme() != null && schemes.contains(uri.getScheme()) && place != null) {
        return uri;
      }
    } catch (IllegalArgumentException e) {
      // rejected below
    }
    throw new InvalidConfigException(
        "%s: '%s' must be a URL that begins with %s or %s"
            .formatted(
                key,
                text,
                String.join(", ", schemes.subList(0, schemes.size() - 1)),
                schemes.getLast()));
  }
}
