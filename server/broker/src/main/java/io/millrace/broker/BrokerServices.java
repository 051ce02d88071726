package io.millrace.broker;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.transactions.Transactions;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.cluster.producer.ClusterProducer;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.metrics.Observer;
import io.millrace.metadata.ImageListener;
import io.millrace.replication.Partitions;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Everything that the core of a broker offers to a [Feature]. The services work once the feature's
/// parts have started.
public final class BrokerServices {
  private final BrokerBase base;
  private final SecurityPart security;
  private final ConnectionsPart connections;
  private final CoordinatorsPart coordinators;
  private final ReplicasPart replicas;

  /// Null until all parts have started.
  private volatile @Nullable PeerConnections brokers;

  BrokerServices(
      BrokerBase base,
      SecurityPart security,
      ConnectionsPart connections,
      CoordinatorsPart coordinators,
      ReplicasPart replicas) {
    this.base = base;
    this.security = security;
    this.connections = connections;
    this.coordinators = coordinators;
    this.replicas = replicas;
  }

  /// The doors, settings and log directories.
  public Node node() {
    return base.node();
  }

  public Hooks hooks() {
    return base.hooks();
  }

  public ClusterMetadata metadata() {
    return base.controller().metadata();
  }

  /// Wraps a listener so that it does not see the outdated images which a node replays at its
  /// start. A part that acts outside the cluster needs this, since no controller fences it there.
  public ImageListener onceCurrent(ImageListener listener) {
    return base.onceCurrent(listener);
  }

  /// Has all parts see the current metadata again, soon. It is for a part that could not apply them
  /// the first time.
  public void announceAgain() {
    base.controller().runtime().announceAgain();
  }

  /// The way to the active controller. It also turns a route of [Feature#controllerRoutes] into one
  /// that a broker forwards.
  public ControllerLink controller() {
    return base.controller().link();
  }

  /// The controller on this node, which need not be the active one.
  public LocalController localController() {
    return base.controller().subjects().local();
  }

  /// The epoch of this broker's registration; negative before the first.
  public long brokerEpoch() {
    return base.self().brokerEpoch();
  }

  /// The replicas that this broker leads or follows.
  public Partitions partitions() {
    return base.partitions();
  }

  /// Finds a partition that this broker leads, or the error that says why not.
  public PartitionLocator locator() {
    return base.locator();
  }

  /// The shared connections to other brokers.
  public PeerConnections peers() {
    return base.peers();
  }

  /// Like [#peers], for all APIs of this broker too. Throws until all parts have started.
  public PeerConnections brokers() throws IOException {
    PeerConnections all = brokers;
    if (all == null) {
      throw new IOException("broker " + node().id() + " is still starting");
    }
    return all;
  }

  void noteStarted(List<Part> parts) {
    brokers =
        node().withSelf(parts.stream().flatMap(part -> part.routes().stream()).toList(), peers());
  }

  /// Opens connections to other brokers that nothing else uses. A quota throttles a whole
  /// connection, so requests that must not wait for others need their own.
  public PeerConnections openPeers() throws IOException {
    return base.newPeers().open();
  }

  /// Produces the node's own records, to any partition of the cluster.
  public ClusterProducer producer() {
    return replicas.producer();
  }

  /// Creates internal topics when they are first needed.
  public StateTopics stateTopics() {
    return coordinators.topics();
  }

  public Coordinator<GroupMachine> groups() {
    return coordinators.groups();
  }

  public Transactions transactions() {
    return coordinators.transactions();
  }

  /// Empty if ACLs are off. Only handlers whose guard cannot decide need it.
  public Optional<Authorizer> authorizer() {
    return security.authorizer();
  }

  /// When the certificates of the listeners with TLS expire, by listener.
  public Map<String, Instant> certificateEnds() {
    return connections.certificateEnds();
  }

  /// The traffic and the request times of this broker.
  public Observer observer() {
    return connections.observer();
  }
}
