package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.api.TopicIds;
import io.millrace.broker.api.share.ShareRoutes;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metrics.DetailedSource;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.producer.ClusterProducer;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.shares.ClusterDeadLetters;
import io.millrace.broker.shares.QueueMetrics;
import io.millrace.broker.shares.ShareLag;
import io.millrace.broker.shares.StateUpkeep;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.queue.partition.QueueMemory;
import io.millrace.queue.partition.QueueServices;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.session.ShareSessions;
import io.millrace.queue.window.QueueCounters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The delivery of records to share groups, from the partitions that this broker leads.
final class QueuesPart implements Part {
  private final Host host;
  private final SharePartitions partitions;
  private final QueueMetrics metrics;
  private final StateUpkeep upkeep;
  private final List<Route<?>> routes;
  private Tasks.@Nullable Task upkeepTask;

  /// @param producer writes dead letters
  QueuesPart(
      Node node,
      ClusterMetadata metadata,
      PartitionLocator leaders,
      CoordinatorsPart coordinators,
      ClusterProducer producer,
      PeerConnections peers) {
    host = node.host();
    QueueServices services =
        new QueueServices(
            host,
            metadata,
            node.settings()::group,
            coordinators.shareStates(),
            new ClusterDeadLetters(producer, node.settings()),
            new QueueMemory(node.config().node().budgets().coordinators().shareBytes()),
            new QueueCounters());
    partitions = new SharePartitions(services, leaders::find, leaders::whyMissing);
    Config settings = node.config().settings();
    ShareSessions sessions =
        new ShareSessions(partitions, settings.get(BrokerKeys.GROUP_SHARE_MAX_SHARE_SESSIONS));
    routes =
        ShareRoutes.ofLeaders(
            partitions,
            sessions,
            coordinators.shareStates(),
            new TopicIds(metadata),
            node.config().fetch().maxBytes());
    ShareLag lag = new ShareLag(leaders, metadata, peers, host.clock());
    metrics = new QueueMetrics(coordinators.shares(), lag, partitions, sessions);
    upkeep =
        new StateUpkeep(
            host.clock(),
            coordinators.shares(),
            coordinators.shareWorker(),
            lag,
            node.withSelf(routes, peers),
            settings.get(BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_PRUNE_INTERVAL_MS));
  }

  DetailedSource lags() {
    return metrics;
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(metrics);
  }

  @Override
  public void start() {
    upkeepTask = host.tasks().start("share-state-upkeep", upkeep::run);
  }

  @Override
  public void close() throws InterruptedException {
    partitions.close();
    if (upkeepTask != null) {
      upkeepTask.cancel();
      upkeepTask.join();
    }
  }
}
