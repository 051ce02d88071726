package io.millrace.broker;

import io.millrace.broker.api.ConnectionAddresses;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.streams.StreamsRoutes;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.membership.BrokerDisks;
import io.millrace.cluster.membership.BrokerLifecycle;
import io.millrace.cluster.membership.BrokerRegistration;
import io.millrace.cluster.membership.DataDirectories;
import io.millrace.cluster.membership.HeartbeatTiming;
import io.millrace.cluster.membership.InSyncCheck;
import io.millrace.cluster.membership.NodeResources;
import io.millrace.cluster.membership.Removal;
import io.millrace.cluster.metadata.AutoJoin;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.metadata.MetadataLogFactory;
import io.millrace.cluster.metadata.QuorumLogs;
import io.millrace.cluster.peer.BrokerPeers;
import io.millrace.config.BrokerConfig;
import io.millrace.config.ListenerSecurity;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpLimits;
import io.millrace.http.Pages;
import io.millrace.http.WebServer;
import io.millrace.listeners.Listeners;
import io.millrace.listeners.SecureNet;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.pages.WebPasswords;
import io.millrace.listeners.pages.WebTokens;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.replication.Partitions;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.DescriptorRetryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A node: the core, and the [Feature]s that it is given. [#startParts] creates its parts and
/// starts them in order; [#stop] closes them in reverse order.
///
/// [#start] and [#stop] are each called once, the latter only after the former has ended.
public final class BrokerServer {

  private final Host host;
  private final SecureNet net;
  private final BrokerConfig config;
  private final MetadataLogFactory logs;
  private final UnaryOperator<ApiHandler<?>> gate;
  private final List<Feature> features;
  private final NodeWeb web;
  private final Hooks hooks = new Hooks();
  private final BrokerSettings settings;
  private final NodeResources resources;
  private final Partitions partitions = new Partitions();

  /// Closes everything that was opened or started, in reverse order.
  private final ArrayDeque<Closing> closings = new ArrayDeque<>();

  private List<Net.Endpoint> endpoints = List.of();

  private @Nullable ClusterMetadata metadata;
  private @Nullable BrokerServices services;
  private @Nullable DisksPart disksPart;
  private Runnable whenRemoved = () -> {};

  @FunctionalInterface
  private interface Closing {
    void close() throws IOException, InterruptedException;
  }

  public BrokerServer(Host host, BrokerConfig config, List<Feature> features) {
    this(host, config, features, new QuorumLogs(), handler -> handler);
  }

  /// A node that serves additional HTTP pages.
  ///
  /// @param process the metrics of the process
  /// @param application creates the pages, which act as the users that the node authenticates
  public BrokerServer(
      Host host,
      BrokerConfig config,
      List<Feature> features,
      MetricSource process,
      Function<Authenticator, Pages> application) {
    this(
        host,
        config,
        features,
        new QuorumLogs(),
        handler -> handler,
        process,
        Optional.of(application));
  }

  /// A node for tests.
  ///
  /// @param logs opens the metadata log
  /// @param gate wraps each real handler in one that intercepts client requests
  public BrokerServer(
      Host host,
      BrokerConfig config,
      List<Feature> features,
      MetadataLogFactory logs,
      UnaryOperator<ApiHandler<?>> gate) {
    this(host, config, features, logs, gate, _ -> {}, Optional.empty());
  }

  private BrokerServer(
      Host host,
      BrokerConfig config,
      List<Feature> features,
      MetadataLogFactory logs,
      UnaryOperator<ApiHandler<?>> gate,
      MetricSource process,
      Optional<Function<Authenticator, Pages>> application) {
    this.features = features;
    this.resources = new NodeResources(config.node().budgets());
    this.host =
        host.with(new DescriptorRetryDisk(host.disk(), host.clock(), resources.openFiles()));
    this.net = new SecureNet(host, config);
    this.config = config;
    this.web = new NodeWeb(config, net, features, process, application);
    this.logs = logs;
    this.gate = gate;
    this.settings = new BrokerSettings(config.node().id(), config.settings());
  }

  /// Returns once the node serves clients.
  ///
  /// If the data directory or an address is unusable, closes everything it opened and throws
  /// `IOException` with a one-line message for the operator. If the task is cancelled, [#stop] does
  /// the closing.
  public void start() throws IOException, InterruptedException {
    try {
      startParts();
    } catch (IOException | RuntimeException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException("cancelled").initCause(e);
      }
      try {
        stop();
      } catch (IOException closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  /// Stops serving, and makes the data durable and quick to open again. Before that, other brokers
  /// take over this one's partitions, unless `controlled.shutdown.enable` is off.
  public void stop() throws IOException, InterruptedException {
    while (!closings.isEmpty()) {
      closings.pop().close();
    }
  }

  /// Waits until a disk hangs, even during [#stop], and returns its log directory. Called after the
  /// start, by at most one task.
  ///
  /// @param least the minimum wait
  public Path awaitHungDirectory(Duration least) throws InterruptedException {
    return Objects.requireNonNull(disksPart).monitor().awaitHungDirectory(least);
  }

  private void startParts() throws IOException, InterruptedException {
    net.load();
    HttpLimits webLimits = config.node().budgets().http(config.settings());
    WebMetrics webMetrics =
        new WebMetrics(
            host.clock(),
            web.featureAreas(),
            webLimits.maxConnections(),
            resources::noteWebConnections);
    WebServer webServer = new WebServer(host, webLimits, webMetrics);
    closings.push(webServer::close);
    web.listen(webServer);
    ConnectionPool network = connect(config.network().nodes().controllers());
    ConnectionPool forwarding = connect(config.network().nodes().controllers());
    LogDirectories directories = DataDirectories.open(host, config, network, resources);
    closings.push(directories::close);
    Listeners listeners = new Listeners(net, config);
    closings.push(listeners::close);
    endpoints = listeners.endpoints();
    Node node = new Node(host, config, settings, directories, resources);
    LogDirectory home = directories.metadata();
    MetadataLogFactory.Opened log = logs.open(host.with(home.disk()), config, home, network);
    log.messages().setReadiness(() -> false);
    ControllerPart controller =
        new ControllerPart(
            node, log, network, forwarding, listeners.stores(), this::controllerRoutes);
    metadata = controller.metadata();
    AutoJoin join = new AutoJoin(host, config, network);
    closings.push(join::close);
    join.start();
    SecurityPart security = new SecurityPart(node, controller, hooks);
    ConnectionsPart connections = new ConnectionsPart(node, controller, security, listeners);

    List<Part> parts = new ArrayList<>(List.of(controller, security));
    BrokerDisks disks = new BrokerDisks(directories, config, controller.metadata(), host.clock());
    Optional<BrokerLifecycle> broker = Optional.empty();
    if (config.node().isBroker()) {
      disks.suspendRetentionIfAsked();
      BrokerLifecycle self = lifecycle(node, controller, disks);
      parts.addAll(brokerParts(node, controller, self, security, connections));
      broker = Optional.of(self);
    }
    features.forEach(feature -> parts.addAll(feature.nodeParts(node, web.pages())));
    DisksPart health = new DisksPart(node, disks, broker, partitions, connections::closeClients);
    disksPart = health;
    MembershipPart membership = new MembershipPart(node, controller, broker);
    security.awaitAcls(connections::controllerPrincipal, () -> !membership.isCatchingUp());
    listeners.stores().ignoreMetadataWhile(membership::isCatchingUp);
    parts.addAll(List.of(connections, health, membership));

    controller
        .runtime()
        .addListener(delta -> membership.catchUp(delta, connections::closeOutdatedLogins));
    parts.forEach(controller.runtime()::addListener);
    for (Part part : parts) {
      closings.push(part::close);
      part.start();
    }
    ConnectionAddresses addresses = new ConnectionAddresses(config);
    if (services != null) {
      services.noteStarted(parts);
    }
    connections.serveClients(
        parts, hooks, handler -> gate.apply(health.over(addresses.over(handler))));
    List<MetricSource> metrics = new ArrayList<>();
    parts.forEach(part -> metrics.addAll(part.metrics()));
    metrics.add(webMetrics);
    WebPasswords passwords =
        new WebPasswords(host, metadata, connections.authentication()::verifyPassword, webMetrics);
    WebTokens tokens = connections.authentication().createWebTokens(webMetrics);
    closings.push(web::end);
    if (broker.isPresent() && !web.endpoints().isEmpty()) {
      web.admitUsers(node, metadata, connections, security, passwords, tokens, webMetrics, hooks);
    }
    // No step that can fail may follow: the quorum would miss the vote of a new node.
    log.messages().setReadiness(membership::isRegistered);
    join.awaitVote();
    web.pages()
        .begin(
            metrics,
            security.pageAccess(passwords, tokens),
            this::obstacle,
            () -> backlog(controller));
  }

  private List<Route<?>> controllerRoutes(LocalController local) {
    return features.stream().flatMap(feature -> feature.controllerRoutes(local).stream()).toList();
  }

  /// Creates the parts that only a broker has, in their order.
  private List<Part> brokerParts(
      Node node,
      ControllerPart controller,
      BrokerLifecycle self,
      SecurityPart security,
      ConnectionsPart connections)
      throws IOException {
    closings.push(() -> closeUnder(self.lastEpoch(), node.directories()));
    controller.runtime().addListener(self::checkNotOlder);
    controller
        .runtime()
        .addListener(new Removal(host.disk(), config, self.incarnation(), whenRemoved));
    BrokerBase.PeerFactory peers = () -> connectToBrokers(controller.metadata(), node.clusterId());
    BrokerBase base =
        new BrokerBase(node, controller, self, partitions, peers.open(), peers, hooks);
    CoordinatorsPart coordinators = new CoordinatorsPart(base);
    ReplicasPart replicas = new ReplicasPart(base, coordinators, connections.observer().traffic());
    List<Part> parts =
        new ArrayList<>(List.of(replicas, coordinators, new ClusterPart(node, controller)));
    parts.add(
        Part.serving(
            StreamsRoutes.all(
                coordinators.groups(), () -> connections.clientHandler(ApiKey.CREATE_TOPICS))));
    parts.add(Part.serving(List.of(NodeWeb.tunnelRoute(node))));
    BrokerServices broker = new BrokerServices(base, security, connections, coordinators, replicas);
    services = broker;
    for (Feature feature : features) {
      parts.addAll(feature.brokerParts(broker));
    }
    return parts;
  }

  /// A broker that has not registered keeps the epoch of its last shutdown: nothing was lost since.
  private static void closeUnder(long brokerEpoch, LogDirectories directories) {
    if (brokerEpoch >= 0) {
      directories.closeUnder(brokerEpoch);
    }
  }

  /// Returns the reason why this node is not serving, if any.
  public Optional<String> obstacle() {
    return Optional.ofNullable(disksPart).flatMap(DisksPart::obstacle).or(this::fencing);
  }

  private Optional<String> backlog(ControllerPart controller) {
    return controller.runtime().quorum().describe().hasLeader()
        ? InSyncCheck.obstacle(controller.metadata().committed(), config.node().id())
        : Optional.of("This node knows no active controller.");
  }

  /// Sets what is called when an operator has removed this node from its cluster, and its owner
  /// should stop it. Call before [#start]. The action must not block.
  public void onRemoved(Runnable action) {
    whenRemoved = action;
  }

  private Optional<String> fencing() {
    ClusterImage image = metadata == null ? ClusterImage.EMPTY : metadata.committed();
    return !config.node().isBroker()
            || image.broker(config.node().id()).filter(Broker::isActive).isPresent()
        ? Optional.empty()
        : Optional.of("The controller does not let this broker serve clients.");
  }

  /// The addresses for HTTP.
  public List<Net.Endpoint> webEndpoints() {
    return web.endpoints();
  }

  /// Opens connections to the listener of other nodes that has these security settings.
  private ConnectionPool connect(ListenerSecurity security) throws IOException {
    ConnectionPool pool =
        net.pool(security, config.node().id(), config.network().nodes().maxResponseBytes());
    closings.push(pool::close);
    return pool;
  }

  private BrokerPeers connectToBrokers(ClusterMetadata metadata, String clusterId)
      throws IOException {
    return new BrokerPeers(
        host,
        connect(config.network().nodes().brokers()),
        metadata,
        clusterId,
        config.network().interBroker());
  }

  private BrokerLifecycle lifecycle(Node node, ControllerPart controller, BrokerDisks disks) {
    Uuid incarnation = new Uuid(host.entropy().nextLong(), host.entropy().nextLong());
    BrokerLifecycle self =
        new BrokerLifecycle(
            host,
            controller.heartbeatChannel(),
            controller.metadata(),
            new BrokerRegistration(config, disks, incarnation, endpoints),
            node.directories()::failedIds,
            HeartbeatTiming.of(config.settings()));
    node.directories().onFailure(self::hurry);
    return self;
  }

  /// The addresses for clients, one per listener.
  public List<Net.Endpoint> endpoints() {
    return endpoints;
  }

  /// The default durability mode of topics. The cluster-wide setting overrides the one in the file.
  public String durability() {
    ClusterImage image = metadata == null ? ClusterImage.EMPTY : metadata.committed();
    return settings.effective(image).get(BrokerKeys.LOG_DURABILITY);
  }

  /// The partitions that this broker leads or follows.
  public Partitions partitions() {
    return partitions;
  }

  /// For tests that watch the metadata. Empty until the node has read them.
  public Optional<ClusterImage> image() {
    return Optional.ofNullable(metadata).map(ClusterMetadata::committed);
  }

  /// For tests that look into a broker that has started.
  public BrokerServices services() {
    return Objects.requireNonNull(services);
  }
}
