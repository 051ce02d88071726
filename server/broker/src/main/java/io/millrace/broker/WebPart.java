package io.millrace.broker;

import io.millrace.broker.api.Guard;
import io.millrace.broker.api.Route;
import io.millrace.broker.config.Listener;
import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.NetworkConfig;
import io.millrace.broker.config.SaslSettings;
import io.millrace.broker.history.DescribeHistoryHandler;
import io.millrace.broker.history.History;
import io.millrace.broker.history.Sampler;
import io.millrace.broker.listeners.SecureNet;
import io.millrace.broker.metrics.DetailedSource;
import io.millrace.broker.metrics.Observer;
import io.millrace.broker.pages.WebPasswords;
import io.millrace.broker.pages.WebUsers;
import io.millrace.broker.tunnel.AssumeUserHandler;
import io.millrace.broker.tunnel.Tunnels;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.replication.Partitions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a broker does for HTTP: it lets its pages act as users, and keeps the history for charts.
final class WebPart implements Part {
  private final Node node;
  private final Optional<Sampler> sampler;
  private final List<Route<?>> routes;
  private Tasks.@Nullable Task sampling;

  /// @param groups the metrics of consumer groups and of share groups
  WebPart(
      Node node,
      SecurityPart security,
      Observer observer,
      Partitions partitions,
      List<DetailedSource> groups) {
    this.node = node;
    int maxSeries = node.config().settings().get(BrokerKeys.METRICS_HISTORY_MAX_SERIES);
    History history = new History(maxSeries);
    sampler =
        maxSeries > 0 && !node.config().network().web().isEmpty()
            ? Optional.of(new Sampler(history, observer, partitions, groups))
            : Optional.empty();
    routes =
        List.of(
            new Route<>(
                new AssumeUserHandler(node.config().network().interBroker()), Guard.nodesOnly()),
            new Route<>(new DescribeHistoryHandler(history, security.authorizer()), Guard.none()));
  }

  /// Returns the users of HTTP, once the broker serves clients.
  static WebUsers users(
      Node node,
      SecureNet net,
      CommittedMetadata metadata,
      ConnectionsPart connections,
      SecurityPart security,
      WebPasswords passwords)
      throws IOException {
    NetworkConfig network = node.config().network();
    Config settings = node.config().settings();
    ListenerSecurity brokers = network.nodes().brokers();
    Tunnels tunnels =
        new Tunnels(
            node.host(),
            connections.interBrokerEndpoint(),
            () -> metadata.committed().brokers().size() <= 1,
            connections::adopt,
            new Tunnels.Peers(
                net.of(brokers, "connections to other nodes"),
                brokers.sasl().flatMap(SaslSettings::own),
                security.authorizer().isPresent()));
    String anonymous = settings.get(BrokerKeys.HTTP_ANONYMOUS_ACCESS);
    WebUsers.Rules rules =
        new WebUsers.Rules(
            anonymous.equals("local")
                && network.listeners().stream().anyMatch(Listener::allowsAnonymous),
            anonymous.equals("all"),
            settings.get(BrokerKeys.HTTP_PASSWORDS_REQUIRE_TLS),
            security.webNames());
    return new WebUsers(rules, passwords, tunnels);
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public void start() {
    sampler.ifPresent(each -> sampling = node.host().tasks().start("history", each::run));
  }

  @Override
  public void close() throws InterruptedException {
    if (sampling != null) {
      sampling.cancel();
      sampling.join();
    }
  }
}
