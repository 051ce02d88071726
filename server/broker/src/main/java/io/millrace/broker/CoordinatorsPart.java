package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.api.group.GroupRoutes;
import io.millrace.broker.api.group.SeenPartitions;
import io.millrace.broker.api.share.ShareRoutes;
import io.millrace.broker.api.transaction.TransactionRoutes;
import io.millrace.broker.config.Budgets;
import io.millrace.broker.membership.BrokerLifecycle;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metrics.Backlogs;
import io.millrace.broker.metrics.BudgetMetrics;
import io.millrace.broker.metrics.DetailedSource;
import io.millrace.broker.metrics.GroupMetrics;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.replicas.ReplicaRoles;
import io.millrace.broker.settings.BrokerSettings;
import io.millrace.broker.shares.ShareLag;
import io.millrace.broker.shares.ShareStateClient;
import io.millrace.broker.shares.StateWorker;
import io.millrace.broker.topics.StateTopics;
import io.millrace.broker.topics.TopicRequests;
import io.millrace.broker.transactions.ControllerProducerIds;
import io.millrace.broker.transactions.ProducerIds;
import io.millrace.broker.transactions.Transactions;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.context.GroupSettings;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.host.Host;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import java.util.ArrayList;
import java.util.List;

/// The group, transaction and share coordinators. Each owns the partitions of its internal topic
/// that this broker leads.
final class CoordinatorsPart implements Part, ReplicaRoles.LeadershipListener {
  private final Coordinator<GroupMachine> groups;
  private final Transactions transactions;
  private final Coordinator<ShareStateMachine> shares;
  private final ShareStateClient shareStates;
  private final StateWorker shareWorker;
  private final List<Coordinator<?>> all;
  private final GroupMetrics metrics;
  private final GroupMetrics lags;
  private final StateTopics topics;
  private final List<Route<?>> routes = new ArrayList<>();

  /// @param self the registration of this broker
  /// @param partitions the partitions that this broker leads
  /// @param markers connections reserved for transaction markers. A quota throttles a whole
  ///   connection, so other requests on it could delay the markers
  /// @param statePeers connections reserved for the state of share groups, for the same reason
  CoordinatorsPart(
      Node node,
      ControllerPart controller,
      BrokerLifecycle self,
      PartitionLocator partitions,
      PeerConnections peers,
      PeerConnections markers,
      PeerConnections statePeers) {
    Host host = node.host();
    ClusterMetadata metadata = controller.metadata();
    groups =
        new Coordinator<>(
            host,
            StateTopics.OFFSETS,
            GroupMachine.SCHEMAS,
            metadata,
            context ->
                new GroupMachine(context, groupSettings(node.settings(), metadata), metadata));
    Backlogs backlogs = new Backlogs(partitions::findHosted, metadata, peers, host.clock());
    metrics = new GroupMetrics(groups, backlogs, host.clock());
    lags = new GroupMetrics(groups, backlogs, host.clock());
    ProducerIds producerIds =
        new ProducerIds(
            new ControllerProducerIds(
                node.id(), self::brokerEpoch, controller.channel(), host.clock()));
    transactions =
        new Transactions(
            host,
            node.settings(),
            metadata,
            partitions,
            groups,
            peers,
            new Transactions.MarkerChannels(markers, controller.channel()),
            producerIds);
    shares =
        new Coordinator<>(
            host,
            StateTopics.SHARE_STATE,
            ShareStateMachine.SCHEMAS,
            metadata,
            context -> new ShareStateMachine(context, metadata));
    shareStates = new ShareStateClient(shares, metadata, statePeers, host.clock(), node.settings());
    all = List.of(groups, transactions.coordinator(), shares);
    limitTo(node.config().node().budgets().coordinators());
    topics =
        new StateTopics(
            new TopicRequests(controller.channel(), metadata, host.clock()),
            metadata,
            node.config().settings(),
            () -> controller.runtime().quorum().describe().voters().size(),
            host.clock());
    SeenPartitions seen =
        new SeenPartitions(controller.runtime()::isLeading, metadata, host.clock());
    shareWorker = new StateWorker(host, groups, shareStates, topics);
    routes.add(GroupRoutes.findCoordinator(metadata, topics, all));
    routes.addAll(GroupRoutes.all(groups, host.entropy(), seen, shareWorker));
    routes.addAll(
        ShareRoutes.ofCoordinators(
            groups,
            shareStates,
            shareWorker,
            new ShareLag(partitions, metadata, peers, host.clock())));
    routes.addAll(TransactionRoutes.all(transactions, groups, producerIds, topics, seen));
  }

  private void limitTo(Budgets.Coordinators budgets) {
    groups.budget().limitTo(BrokerKeys.GROUP_STATE_MAX_BYTES.name(), budgets.groupBytes());
    transactions
        .coordinator()
        .budget()
        .limitTo(BrokerKeys.TRANSACTION_STATE_MAX_BYTES.name(), budgets.transactionBytes());
    shares
        .budget()
        .limitTo("half of " + BrokerKeys.SHARE_STATE_MAX_BYTES, budgets.shareBytes() / 2);
  }

  private static GroupSettings groupSettings(BrokerSettings settings, ClusterMetadata metadata) {
    return new GroupSettings() {
      @Override
      public Config broker() {
        return settings.effective(metadata.committed());
      }

      @Override
      public Config group(String groupId) {
        return settings.group(metadata.committed(), groupId);
      }
    };
  }

  Coordinator<GroupMachine> groups() {
    return groups;
  }

  Coordinator<ShareStateMachine> shares() {
    return shares;
  }

  StateWorker shareWorker() {
    return shareWorker;
  }

  ShareStateClient shareStates() {
    return shareStates;
  }

  StateTopics topics() {
    return topics;
  }

  /// The metrics of groups for the history, whose smaller surveys must not replace those of
  /// scrapes.
  DetailedSource lags() {
    return lags;
  }

  Transactions transactions() {
    return transactions;
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(
        metrics,
        new BudgetMetrics(groups.budget(), transactions.coordinator().budget(), shares.budget()));
  }

  @Override
  public void start() {
    all.forEach(Coordinator::start);
  }

  @Override
  public void beforeLeading(LedPartition partition) {
    transactions.undeleted().begin(partition);
  }

  @Override
  public void onLeading(LedPartition partition) {
    for (Coordinator<?> coordinator : all) {
      if (coordinator.topic().equals(partition.name().topic())) {
        coordinator.lead(partition);
      }
    }
    transactions.lostMarkers().onLeading(partition);
  }

  @Override
  public void onResigning(TopicPartition partition) {
    for (Coordinator<?> coordinator : all) {
      if (coordinator.topic().equals(partition.topic())) {
        coordinator.resign(partition.partition());
      }
    }
  }

  @Override
  public void onImage(ImageDelta delta) {
    all.forEach(coordinator -> coordinator.onImage(delta));
  }

  @Override
  public void close() {
    transactions.lostMarkers().close();
    shareWorker.close();
    all.forEach(Coordinator::close);
  }
}
