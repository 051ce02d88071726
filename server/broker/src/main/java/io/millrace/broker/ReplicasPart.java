package io.millrace.broker;

import io.millrace.broker.api.cluster.ClusterRoutes;
import io.millrace.broker.api.record.ProduceVerification;
import io.millrace.broker.api.record.RecordRoutes;
import io.millrace.broker.metrics.ReplicaMetrics;
import io.millrace.broker.replicas.ControllerIsrChanges;
import io.millrace.broker.replicas.DataChecks;
import io.millrace.broker.replicas.DeposedLeaders;
import io.millrace.broker.replicas.DeposedMetadata;
import io.millrace.broker.replicas.DirectoryAssignments;
import io.millrace.broker.replicas.EpochQuestions;
import io.millrace.broker.replicas.LocalPartitions;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.replicas.PeerLeaderConnections;
import io.millrace.broker.replicas.PeerRecords;
import io.millrace.broker.replicas.ReplicaHook;
import io.millrace.broker.replicas.ReplicaMoves;
import io.millrace.broker.replicas.ReplicaRoles;
import io.millrace.broker.replicas.Replication;
import io.millrace.broker.replicas.TombstoneHolds;
import io.millrace.broker.replicas.UnopenedReview;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.membership.BrokerLifecycle;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.BrokerPeers;
import io.millrace.cluster.producer.ClusterProducer;
import io.millrace.cluster.topics.TopicRequests;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.Traffic;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.BatchCheck;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.replication.FetchSessions;
import io.millrace.replication.LedPartition;
import io.millrace.replication.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The replicas on this broker, which clients write to and read from.
final class ReplicasPart implements Part {
  private final Partitions partitions;
  private final Hooks hooks;

  /// Opens the replicas and makes them leaders or followers, according to the metadata.
  private final ImageListener placement;

  private final UnopenedReview unopened;
  private final ImageListener checks;
  private final TombstoneHolds tombstones;
  private final ControllerIsrChanges isrChanges;
  private final Replication replication;
  private final DirectoryAssignments assignments;
  private final ReplicaMoves moves;
  private final FetchSessions sessions;
  private final ReplicaMetrics metrics;
  private final DeposedLeaders deposed;
  private final Periodic deposedReview;

  private final ClusterProducer producer;
  private final List<Route<?>> routes = new ArrayList<>();

  ReplicasPart(BrokerBase base, CoordinatorsPart coordinators, Traffic traffic) {
    partitions = base.partitions();
    hooks = base.hooks();
    hooks.leadership().add(coordinators);
    Node node = base.node();
    ControllerPart controller = base.controller();
    BrokerLifecycle self = base.self();
    BrokerPeers peers = base.peers();
    Host host = node.host();
    ClusterMetadata metadata = controller.metadata();
    isrChanges = new ControllerIsrChanges(host, node.id(), self::brokerEpoch, controller.channel());
    EpochQuestions questions = new EpochQuestions(host.clock(), peers);
    deposed = new DeposedLeaders(node.id(), partitions, self::isInTouch, questions);
    deposedReview = new Periodic(host, "deposed-leaders");
    hooks.interceptors().add(this::intercept);
    replication =
        new Replication(
            host,
            node.settings(),
            node.config().storage().directories().size(),
            metadata,
            new Replication.Channels(
                new PeerLeaderConnections(peers, host.clock()),
                isrChanges,
                // The metadata can assign replicas before the registration's response arrives.
                self::lastEpoch,
                self.incarnation(),
                self::isInTouch,
                questions));
    assignments =
        new DirectoryAssignments(
            host, node.id(), self::brokerEpoch, controller.channel(), node.directories());
    moves = new ReplicaMoves(host, node.id(), metadata, node.directories(), assignments);
    tombstones = new TombstoneHolds(host, node.id(), metadata, peers);
    hooks.replicas().add(tombstones);
    LocalPartitions local =
        new LocalPartitions(
            new ReplicaRoles(
                replication.context(), replication.fetchers(), partitions, hooks.leadership()),
            new LocalPartitions.Storage(node.directories(), assignments, moves, hooks.replicas()),
            node.settings());
    unopened = new UnopenedReview(host, local, controller.runtime()::announceAgain);
    placement = base.onceCurrent(local);
    checks =
        base.onceCurrent(
            new DataChecks(
                node.directories(),
                node.settings(),
                new PeerRecords(host.clock(), node.id(), metadata, peers, assignments)));
    metrics = new ReplicaMetrics(node.id(), partitions, node.directories(), metadata, host.clock());
    PartitionLocator locator = base.locator();
    sessions =
        new FetchSessions(
            host, node.config().fetch().maxSessions(), partitions, locator::whyMissing);
    ProduceVerification verification =
        new ProduceVerification(
            coordinators.transactions().verification(),
            locator,
            () ->
                node.settings()
                    .effective(metadata.committed())
                    .get(BrokerKeys.TRANSACTION_PARTITION_VERIFICATION_ENABLE));
    routes.addAll(
        RecordRoutes.all(
            locator,
            verification,
            this::checkBatches,
            sessions,
            node.config().fetch(),
            metadata,
            traffic,
            host.clock()));
    routes.addAll(ClusterRoutes.ofDirectories(node.directories(), moves, host.disk()));

    producer =
        new ClusterProducer(
            host,
            new TopicRequests(controller.channel(), metadata, host.clock()),
            metadata,
            node.withSelf(routes, peers));
  }

  @SuppressWarnings("unchecked") // the requests of one API are of one class
  private ApiHandler<?> intercept(ApiHandler<?> handler) {
    return handler.api() == ApiKey.METADATA
        ? new DeposedMetadata((ApiHandler<ApiMessage>) handler, deposed)
        : handler;
  }

  private void checkBatches(String topic, ByteBuffer batches) throws InterruptedException {
    for (BatchCheck check : hooks.batchChecks()) {
      check.check(topic, batches);
    }
  }

  /// Produces the node's own records.
  ClusterProducer producer() {
    return producer;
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
    isrChanges.start();
    assignments.start();
    moves.start();
    replication.start();
    unopened.start();
    tombstones.start();
    deposedReview.start(DeposedLeaders.INTERVAL, deposed::runRound);
  }

  @Override
  public void onImage(ImageDelta delta) {
    hooks.replicas().forEach(ReplicaHook::beforeImage);
    placement.onImage(delta);
    checks.onImage(delta);
    metrics.onImage(delta);
    if (!delta.before().accessRules().equals(delta.after().accessRules())
        || !delta.before().memberships().equals(delta.after().memberships())) {
      // Each session was authorized when it was created. A follower's new one names all its
      // partitions, and producers wait meanwhile.
      if (changesClusterPermissions(delta)) {
        sessions.closeAll();
      } else {
        sessions.closeConsumers();
      }
    } else if (!delta.newlyAliased().isEmpty()) {
      // A session may have a renamed topic from before its deletion.
      sessions.closeConsumers();
    }
  }

  private static boolean changesClusterPermissions(ImageDelta delta) {
    // A group may also be among the super users.
    return !delta.before().memberships().equals(delta.after().memberships())
        || !clusterAcls(delta.before()).equals(clusterAcls(delta.after()));
  }

  private static List<Acl> clusterAcls(ClusterImage image) {
    return image.accessRules().byId().values().stream()
        .filter(acl -> acl.resourceType() == ResourceType.CLUSTER.id())
        .toList();
  }

  @Override
  public void close() throws IOException {
    unopened.close();
    tombstones.close();
    deposedReview.close();
    partitions.led().forEach(LedPartition::close);
    sessions.closeAll();
    moves.close();
    assignments.close();
    replication.close();
    isrChanges.close();
  }
}
