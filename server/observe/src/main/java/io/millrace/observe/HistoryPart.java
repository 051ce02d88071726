package io.millrace.observe;

import io.millrace.broker.BrokerServices;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.host.Tasks;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.observe.history.DescribeActivityHandler;
import io.millrace.observe.history.DescribeHistoryHandler;
import io.millrace.observe.history.History;
import io.millrace.observe.history.Sampler;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Samples the metrics of a broker for the charts, lists and alerts of the console.
final class HistoryPart implements Part {
  private final Node node;
  private final Optional<Sampler> sampler;
  private final List<Route<?>> routes;
  private Tasks.@Nullable Task sampling;

  HistoryPart(BrokerServices broker) {
    node = broker.node();
    int maxSeries = node.config().settings().get(BrokerKeys.METRICS_HISTORY_MAX_SERIES);
    History history = new History(maxSeries);
    sampler =
        maxSeries > 0 && !node.config().network().web().isEmpty()
            ? Optional.of(
                new Sampler(history, broker.observer(), broker.partitions(), broker.hooks().lags()))
            : Optional.empty();
    // The handlers leave out the topics and groups that the user may not describe.
    routes =
        List.of(
            new Route<>(new DescribeHistoryHandler(history, broker.authorizer()), Guard.none()),
            new Route<>(new DescribeActivityHandler(broker, sampler), Guard.none()));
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
