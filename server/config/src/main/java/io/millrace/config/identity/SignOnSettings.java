package io.millrace.config.identity;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.tls.TlsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Single sign-on for the console, by OpenID Connect: the settings `console.sso.*`.
///
/// @param console the public address, which ends with a slash
/// @param allowedGroups empty to admit all users of the provider
public record SignOnSettings(
    String issuer,
    Registration client,
    URI console,
    TlsSettings tls,
    ClaimMapping claims,
    List<String> allowedGroups,
    Duration recheck) {
  /// The console as a client of the provider.
  ///
  /// @param secret empty for a public client
  public record Registration(String id, String secret, String scope) {
    /// Omits the secret.
    @Override
    public String toString() {
      return id;
    }
  }

  /// Empty if single sign-on is off. Throws [InvalidConfigException].
  public static Optional<SignOnSettings> of(Config config) {
    if (config.given().entrySet().stream()
        .noneMatch(
            each -> each.getKey().startsWith("console.sso.") && !each.getValue().isBlank())) {
      return Optional.empty();
    }
    var user =
        new ClaimMapping.UserClaim(
            new ClaimPath(required(config, BrokerKeys.CONSOLE_SSO_USER_CLAIM)),
            Optional.of(config.get(BrokerKeys.CONSOLE_SSO_USER_PREFIX)));
    String scope =
        Stream.concat(Stream.of("openid"), config.get(BrokerKeys.CONSOLE_SSO_SCOPES).stream())
            .distinct()
            .collect(Collectors.joining(" "));
    return Optional.of(
        new SignOnSettings(
            url(config, BrokerKeys.CONSOLE_SSO_ISSUER),
            new Registration(
                required(config, BrokerKeys.CONSOLE_SSO_CLIENT_ID),
                config.find(BrokerKeys.CONSOLE_SSO_CLIENT_SECRET).orElse(""),
                scope),
            URI.create(url(config, BrokerKeys.CONSOLE_URL).replaceFirst("/*$", "/")),
            config
                .find(BrokerKeys.CONSOLE_SSO_TRUSTSTORE_LOCATION)
                .map(path -> TlsSettings.of(Map.of("ssl.truststore.location", path)))
                .orElse(TlsSettings.client()),
            new ClaimMapping(
                List.of(user),
                ClaimPath.of(config.get(BrokerKeys.CONSOLE_SSO_GROUPS_CLAIM)),
                config.get(BrokerKeys.CONSOLE_SSO_GROUP_PREFIX),
                ",",
                Optional.empty()),
            allowedGroups(config),
            config.get(BrokerKeys.CONSOLE_SSO_RECHECK_MS)));
  }

  private static List<String> allowedGroups(Config config) {
    List<String> groups = config.get(BrokerKeys.CONSOLE_SSO_ALLOWED_GROUPS);
    if (groups.isEmpty()
        && (config.get(BrokerKeys.AUTHORIZER_CLASS_NAME).isBlank()
            || config.get(BrokerKeys.ALLOW_EVERYONE_IF_NO_ACL_FOUND))) {
      throw new InvalidConfigException(
          "every user of the provider could use the cluster, because ACLs do not deny by default. Set "
              + BrokerKeys.CONSOLE_SSO_ALLOWED_GROUPS
              + ", or "
              + BrokerKeys.AUTHORIZER_CLASS_NAME);
    }
    return groups.contains("*") ? List.of() : groups;
  }

  private static String required(Config config, ConfigKey<String> key) {
    return config
        .find(key)
        .filter(text -> !text.isBlank())
        .orElseThrow(() -> new InvalidConfigException("single sign-on needs " + key));
  }

  private static String url(Config config, ConfigKey<String> key) {
    String text = required(config, key);
    if (secure(text).filter(uri -> uri.getRawQuery() == null).isEmpty()) {
      throw new InvalidConfigException(
          "%s: '%s' must be an https URL without a query; http is only for localhost"
              .formatted(key, text));
    }
    return text;
  }

  /// Parses a URL to which secrets may go; empty for any other text.
  public static Optional<URI> secure(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(
              uri ->
                  uri.getHost() != null
                      && uri.getRawFragment() == null
                      && uri.getRawUserInfo() == null)
          .filter(
              uri ->
                  "https".equals(uri.getScheme())
                      || ("http".equals(uri.getScheme())
                          && uri.getHost().matches("localhost|127(\\.\\d+){3}|\\[::1]")));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
