package io.millrace.broker;

import io.millrace.cluster.Node;
import io.millrace.config.NetworkConfig;
import io.millrace.config.SaslSettings;
import io.millrace.config.identity.SignOnSettings;
import io.millrace.host.Clock;
import io.millrace.http.SingleSignOn;
import io.millrace.listeners.Listeners;
import io.millrace.listeners.login.BearerTokens;
import io.millrace.listeners.login.ExternalNames;
import io.millrace.listeners.login.IdentitySources;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.login.NodeCredentials;
import io.millrace.listeners.login.OpenIdProvider;
import io.millrace.listeners.login.TokenSecrets;
import io.millrace.listeners.login.Users;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.pages.WebSignOn;
import io.millrace.listeners.pages.WebTokens;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.tunnel.Tunnels;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authentication on all listeners of a node.
final class Authentication {
  private static final Logger LOG = LoggerFactory.getLogger(Authentication.class);

  private final Node node;
  private final NetworkConfig network;
  private final CommittedMetadata metadata;
  private final Map<String, ListenerAuthenticator> byListener = new TreeMap<>();
  private final IdentitySources sources;

  Authentication(Node node, CommittedMetadata metadata, Listeners listeners) {
    this.node = node;
    this.metadata = metadata;
    this.network = node.config().network();
    Clock clock = node.host().clock();
    this.sources =
        new IdentitySources(
            node.host(),
            NodeCredentials.of(network.nodes()),
            ExternalNames.of(node.config(), metadata, new Notices(clock)::log));
    Optional<TokenSecrets> secrets =
        TokenSecrets.of(node.config().settings().find(BrokerKeys.DELEGATION_TOKEN_SECRET_KEY));
    // The only random value that all nodes share and that reveals nothing about any password.
    byte[] saltSecret = node.clusterId().getBytes(StandardCharsets.UTF_8);
    for (Listeners.Bound listener : listeners.all()) {
      boolean isForNodes =
          listener.name().equals(network.interBroker())
              || listeners.controllers().contains(listener);
      ListenerAuthenticator.Role ofNodes =
          node.isAlone()
              ? ListenerAuthenticator.Role.FUTURE_NODES
              : ListenerAuthenticator.Role.NODES;
      byListener.put(
          listener.name(),
          new ListenerAuthenticator(
              node.host(),
              listener.settings().security(),
              isForNodes ? ofNodes : ListenerAuthenticator.Role.CLIENTS,
              metadata,
              secrets,
              saltSecret,
              sources));
    }
  }

  WebTokens createWebTokens(WebMetrics metrics) {
    Clock clock = node.host().clock();
    return new WebTokens(
        new BearerTokens(clock, node.config().webIdentities().tokens(), sources), clock, metrics);
  }

  Optional<SingleSignOn> signOn(Tunnels tunnels, WebMetrics metrics) throws IOException {
    Optional<SignOnSettings> settings = node.config().webIdentities().signOn();
    return settings.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new WebSignOn(
                node.host(),
                node.id(),
                new OpenIdProvider(node.host(), settings.get(), sources),
                tunnels,
                metrics));
  }

  ListenerAuthenticator at(String listener) {
    return Objects.requireNonNull(byListener.get(listener));
  }

  /// Whether a listener for clients takes this password. If none takes passwords, stored users
  /// count.
  boolean verifyPassword(String user, String password) {
    List<Users> known =
        network.listeners().stream()
            .map(listener -> at(listener.name()))
            .filter(ListenerAuthenticator::takesPasswords)
            .map(ListenerAuthenticator::users)
            .toList();
    return (known.isEmpty() ? List.of(Users.ofCluster(metadata, node.host())) : known)
        .stream().anyMatch(users -> users.verifyPassword(user, password));
  }

  /// Throws `IOException` with an error message for the operator.
  void start() throws IOException {
    if (node.config().betweenNodes().stream().anyMatch(logins -> logins.own().isEmpty())) {
      LOG.warn(
          "This node cannot authenticate to others: it needs a username and a password in the JAAS"
              + " configuration of PLAIN or SCRAM, for the mechanisms that {} and {} name",
          BrokerKeys.SASL_MECHANISM_INTER_BROKER_PROTOCOL,
          BrokerKeys.SASL_MECHANISM_CONTROLLER_PROTOCOL);
    }
    for (SaslSettings sasl : node.config().sasl()) {
      if (sasl.kerberos().isPresent()) {
        sasl.kerberos().get().service().check();
      }
    }
    sources.start();
  }

  void onImage(ImageDelta delta) {
    byListener.forEach((name, logins) -> logins.onImage(name, delta));
  }

  void stop() throws InterruptedException {
    sources.stop();
  }
}
