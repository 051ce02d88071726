package io.millrace.queue;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.api.TopicIds;
import io.millrace.broker.api.group.CoordinatorType;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.Uuid;
import io.millrace.queue.api.ShareRoutes;
import io.millrace.queue.partition.QueueMemory;
import io.millrace.queue.partition.QueueServices;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.session.ShareSessions;
import io.millrace.queue.state.ClusterDeadLetters;
import io.millrace.queue.state.QueueMetrics;
import io.millrace.queue.state.ShareLag;
import io.millrace.queue.state.ShareStateClient;
import io.millrace.queue.state.StateUpkeep;
import io.millrace.queue.state.StateWorker;
import io.millrace.queue.window.QueueCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The share coordinator, and the delivery of records to share groups from the partitions that this
/// broker leads.
final class QueuesPart implements Part {
  private final Host host;
  private final StateWorker worker;
  private final SharePartitions partitions;
  private final ShareSessions sessions;
  private final QueueMetrics metrics;
  private final StateUpkeep upkeep;
  private final List<Route<?>> routes = new ArrayList<>();
  private Tasks.@Nullable Task upkeepTask;

  QueuesPart(BrokerServices broker) throws IOException {
    Node node = broker.node();
    host = node.host();
    ClusterMetadata metadata = broker.metadata();
    Config settings = node.config().settings();
    long maxBytes = node.config().node().budgets().coordinators().shareBytes();
    Coordinator<ShareStateMachine> coordinator =
        new Coordinator<>(
            host,
            StateTopics.SHARE_STATE,
            ShareStateMachine.SCHEMAS,
            metadata,
            context -> new ShareStateMachine(context, metadata));
    coordinator.budget().limitTo("half of " + BrokerKeys.SHARE_STATE_MAX_BYTES, maxBytes / 2);
    ShareStateClient states =
        new ShareStateClient(
            coordinator, metadata, broker.openPeers(), host.clock(), node.settings());
    worker = new StateWorker(host, broker.groups(), states, broker.stateTopics());
    PartitionLocator leaders = broker.locator();
    QueueServices services =
        new QueueServices(
            host,
            metadata,
            node.settings()::group,
            states,
            new ClusterDeadLetters(broker.producer(), node.settings()),
            new QueueMemory(maxBytes),
            new QueueCounters());
    partitions = new SharePartitions(services, leaders::find, leaders::whyMissing);
    sessions =
        new ShareSessions(partitions, settings.get(BrokerKeys.GROUP_SHARE_MAX_SHARE_SESSIONS));
    ShareLag lag = new ShareLag(leaders, metadata, broker.peers(), host.clock());
    routes.addAll(ShareRoutes.ofCoordinators(broker.groups(), states, worker, lag));
    routes.addAll(
        ShareRoutes.ofLeaders(
            partitions,
            sessions,
            states,
            new TopicIds(metadata),
            node.config().fetch().maxBytes()));
    metrics = new QueueMetrics(coordinator, lag, partitions, sessions);
    upkeep =
        new StateUpkeep(
            host.clock(),
            coordinator,
            worker,
            lag,
            node.withSelf(routes, broker.peers()),
            settings.get(BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_PRUNE_INTERVAL_MS));
    broker.hooks().coordinators().put(CoordinatorType.SHARE, coordinator);
    broker.hooks().groupDeletions().add(worker::deleteAll);
    broker.hooks().lags().add(metrics);
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(metrics);
  }

  /// A session may have a renamed topic from before its deletion.
  @Override
  public void onImage(ImageDelta delta) {
    List<Uuid> renamed = delta.newlyAliased();
    if (!renamed.isEmpty()) {
      sessions.closeAllOf(renamed);
    }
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
    worker.close();
  }
}
