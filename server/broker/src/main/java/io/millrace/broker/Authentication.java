package io.millrace.broker;

import io.millrace.cluster.Node;
import io.millrace.config.NetworkConfig;
import io.millrace.listeners.Listeners;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.login.NodeCredentials;
import io.millrace.listeners.login.TokenSecrets;
import io.millrace.listeners.login.Users;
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

  Authentication(Node node, CommittedMetadata metadata, Listeners listeners) {
    this.node = node;
    this.metadata = metadata;
    this.network = node.config().network();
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
              NodeCredentials.of(network.nodes())));
    }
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
    for (ListenerAuthenticator logins : byListener.values()) {
      logins.start();
    }
  }

  void onImage(ImageDelta delta) {
    byListener.forEach((name, logins) -> logins.onImage(name, delta));
  }

  void stop() throws InterruptedException {
    for (ListenerAuthenticator logins : byListener.values()) {
      logins.stop();
    }
  }
}
