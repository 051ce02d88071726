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
    Optional<SignOnSettings> signOn = SignOnSettings.of(config);
    if (signOn.isPresent()
        && Stream.concat(ofListeners.stream(), tokens.stream())
            .anyMatch(each -> each.audiences().contains(signOn.get().client().id()))) {
      throw new InvalidConfigException(
          "%s: '%s' is also an audience of access tokens, so ID tokens would pass as those. Give the console a client of its own"
              .formatted(BrokerKeys.CONSOLE_SSO_CLIENT_ID, signOn.get().client().id()));
    }
    return new WebIdentities(tokens, signOn);
  }
}
