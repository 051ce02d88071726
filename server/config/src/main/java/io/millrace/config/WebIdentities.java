package io.millrace.config;

import io.millrace.config.identity.SignOnSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The identity providers of the HTTP listeners.
///
/// @param tokens which bearer tokens are accepted. Those with groups come first, because the first
///   that a token is meant for decides
public record WebIdentities(List<OAuthSettings> tokens, Optional<SignOnSettings> signOn) {
  /// Throws [InvalidConfigException].
  public static WebIdentities of(Config config, NetworkConfig network) {
    List<OAuthSettings> ofListeners =
        network.listeners().stream()
            .flatMap(each -> each.security().sasl().flatMap(SaslSettings::tokens).stream())
            .sorted(Comparator.comparing(each -> each.claims().groups().isEmpty()))
            .toList();
    List<OAuthSettings> tokens =
        switch (config.get(BrokerKeys.HTTP_BEARER_TOKENS)) {
          case "listeners" -> ofListeners;
          case "own" -> List.of(OAuthSettings.of("HTTP", config, Optional.empty()));
          default -> List.of();
        };
    List<OAuthSettings> all = Stream.concat(ofListeners.stream(), tokens.stream()).toList();
    checkGroups(all);
    checkKerberos(all, network);
    Optional<SignOnSettings> signOn = SignOnSettings.of(config);
    if (signOn.isPresent()
        && all.stream().anyMatch(each -> each.audiences().contains(signOn.get().client().id()))) {
      throw new InvalidConfigException(
          "%s: '%s' is also an audience of access tokens, so ID tokens would pass as those. Give the console a client of its own"
              .formatted(BrokerKeys.CONSOLE_SSO_CLIENT_ID, signOn.get().client().id()));
    }
    return new WebIdentities(tokens, signOn);
  }

  /// A client chooses where it connects, so it must not find its name without its groups anywhere.
  private static void checkGroups(List<OAuthSettings> all) {
    for (OAuthSettings one : all) {
      if (one.claims().groups().isPresent()
          && all.stream()
              .anyMatch(other -> other.claims().groups().isEmpty() && hasSameUsers(one, other))) {
        throw new InvalidConfigException(
            "%s: the tokens of %s have groups at one listener and none at another, where no deny for a group would hold. Set it for all listeners, or give them different values of %s"
                .formatted(
                    BrokerKeys.SASL_OAUTHBEARER_GROUPS_CLAIM_NAME,
                    one.issuer().orElse("one issuer"),
                    BrokerKeys.SASL_OAUTHBEARER_USER_PREFIX));
      }
    }
  }

  /// Kafka's settings may share names between Kerberos and tokens. With groups that needs the
  /// operator's word, because a ticket would be a way around their denies.
  private static void checkKerberos(List<OAuthSettings> all, NetworkConfig network) {
    boolean hasBareNames =
        network.listeners().stream()
            .flatMap(each -> each.security().sasl().flatMap(SaslSettings::kerberos).stream())
            .anyMatch(each -> each.userPrefix().isEmpty());
    if (hasBareNames
        && all.stream()
            .map(OAuthSettings::claims)
            .anyMatch(each -> each.groups().isPresent() && each.prefixes().isEmpty())) {
      throw new InvalidConfigException(
          "a name would be the same user in Kerberos and in tokens, but only tokens bring its groups. To separate them, set %s or %s; if they are the same people, set one of these empty"
              .formatted(
                  BrokerKeys.SASL_OAUTHBEARER_USER_PREFIX, BrokerKeys.SASL_KERBEROS_USER_PREFIX));
    }
  }

  private static boolean hasSameUsers(OAuthSettings one, OAuthSettings other) {
    boolean isSameIssuer =
        (one.issuer().isPresent() && other.issuer().isPresent())
            ? one.issuer().equals(other.issuer())
            : one.keys().uri().equals(other.keys().uri());
    return isSameIssuer && userPrefix(one).equals(userPrefix(other));
  }

  private static String userPrefix(OAuthSettings settings) {
    return settings.claims().users().getFirst().prefix().orElse("");
  }
}
