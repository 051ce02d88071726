package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.Protection;
import io.millrace.security.tls.TlsSettings;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Optional;

/// Which OAuth tokens clients can authenticate with (OAUTHBEARER).
///
/// @param keys where the issuer's keys are
/// @param issuer the required issuer; empty accepts any that signs with the keys
/// @param audiences the accepted audiences; empty accepts any
/// @param userClaim the claim that names the user
/// @param skewSeconds the allowed clock skew of the issuer
public record OAuthSettings(
    KeySource keys,
    Optional<String> issuer,
    List<String> audiences,
    String userClaim,
    int skewSeconds) {
  private static final List<String> SCHEMES = List.of("https", "http", "file");

  /// @param config the settings of the listener's mechanism
  /// @param module its login module, if it has one
  static OAuthSettings of(String listener, Config config, Optional<ListenerJaas.Entry> module) {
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
            uri(url),
            module.map(OAuthSettings::tls).orElse(TlsSettings.client()),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS),
            config.get(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS)),
        issuer,
        audiences,
        config.get(BrokerKeys.SASL_OAUTHBEARER_SUB_CLAIM_NAME),
        Math.max(0, config.get(BrokerKeys.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS)));
  }

  /// How the issuer is reached. As in Kafka, the listener's own `ssl.*` settings do not apply.
  private static TlsSettings tls(ListenerJaas.Entry module) {
    module.line().options().forEach((name, value) -> check(module.origin(), name, value));
    try {
      return TlsSettings.of(module.line().options());
    } catch (InvalidPathException e) {
      throw new InvalidConfigException(module.origin() + ": '" + e.getInput() + "' is not a path");
    }
  }

  /// Rejects the options by which other validators restrict tokens: Kafka's for unsigned ones, and
  /// Strimzi's.
  private static void check(String origin, String option, String value) {
    if (option.startsWith("unsecuredValidator") || option.startsWith("oauth.")) {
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

  private static URI uri(String text) {
    try {
      URI uri = URI.create(text);
      String place = "file".equals(uri.getScheme()) ? uri.getPath() : uri.getHost();
      if (uri.getScheme() != null && SCHEMES.contains(uri.getScheme()) && place != null) {
        return uri;
      }
    } catch (IllegalArgumentException e) {
      // rejected below
    }
    throw new InvalidConfigException(
        "%s: '%s' must be a URL that begins with https, http or file"
            .formatted(BrokerKeys.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL, text));
  }
}
