package io.millrace.broker;

import io.millrace.broker.api.ConnectionAddresses;
import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.Listener;
import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.PushSettings;
import io.millrace.broker.listeners.Listeners;
import io.millrace.broker.listeners.SecureNet;
import io.millrace.broker.membership.BrokerDisks;
import io.millrace.broker.membership.BrokerLifecycle;
import io.millrace.broker.membership.BrokerRegistration;
import io.millrace.broker.membership.DataDirectories;
import io.millrace.broker.membership.HeartbeatTiming;
import io.millrace.broker.membership.InSyncCheck;
import io.millrace.broker.membership.NodeResources;
import io.millrace.broker.membership.Removal;
import io.millrace.broker.metadata.AutoJoin;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataLogFactory;
import io.millrace.broker.metadata.QuorumLogs;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.metrics.Observer;
import io.millrace.broker.pages.NodePages;
import io.millrace.broker.pages.UserPages;
import io.millrace.broker.pages.WebPasswords;
import io.millrace.broker.peer.BrokerPeers;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.schemas.LazyRegistry;
import io.millrace.broker.settings.BrokerSettings;
import io.millrace.broker.telemetry.MetricPusher;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.http.WebServer;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.Uuid;
import io.millrace.replication.Partitions;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.DescriptorRetryDisk;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node. [#startParts] creates its parts and starts them in order; [#stop] closes them in reverse
/// order.
///
/// [#start] and [#stop] are each called once, the latter only after the former has ended.
public final class BrokerServer {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);

  private final Host host;
  private final SecureNet net;
  private final BrokerConfig config;
  private final MetadataLogFactory logs;
  private final UnaryOperator<ApiHandler<?>> gate;
  private final NodePages pages;
  private final UserPages userPages;
  private final BrokerSettings settings;
  private final NodeResources resources;
  private final Partitions partitions = new Partitions();

  /// Closes everything that was opened or started, in reverse order.
  private final ArrayDeque<Closing> closings = new ArrayDeque<>();

  private List<Net.Endpoint> endpoints = List.of();
  private List<Net.Endpoint> web = List.of();
  private @Nullable ClusterMetadata metadata;
  private @Nullable CoordinatorsPart coordinators;
  private @Nullable DisksPart disksPart;
  private Runnable whenRemoved = () -> {};

  @FunctionalInterface
  private interface Closing {
    void close() throws IOException, InterruptedException;
  }

  public BrokerServer(Host host, BrokerConfig config) {
    this(host, config, new QuorumLogs());
  }

  /// A node that serves additional HTTP pages.
  ///
  /// @param process the metrics of the process
  /// @param application creates the pages, which act as the users that the node authenticates
  public BrokerServer(
      Host host,
      BrokerConfig config,
      MetricSource process,
      Function<Authenticator, Pages> application) {
    this(host, config, new QuorumLogs(), handler -> handler, process, Optional.of(application));
  }

  /// A node whose metadata log is opened by `logs`.
  public BrokerServer(Host host, BrokerConfig config, MetadataLogFactory logs) {
    this(host, config, logs, handler -> handler);
  }

  /// A node for client tests.
  ///
  /// @param gate wraps each real handler in one that intercepts client requests
  public BrokerServer(
      Host host, BrokerConfig config, MetadataLogFactory logs, UnaryOperator<ApiHandler<?>> gate) {
    this(host, config, logs, gate, _ -> {}, Optional.empty());
  }

  private BrokerServer(
      Host host,
      BrokerConfig config,
      MetadataLogFactory logs,
      UnaryOperator<ApiHandler<?>> gate,
      MetricSource process,
      Optional<Function<Authenticator, Pages>> application) {
    this.pages =
        new NodePages(
            process,
            config.settings().get(BrokerKeys.METRICS_NAMES).equals("grafana"),
            config.settings().get(BrokerKeys.METRICS_MAX_SERIES));
    this.userPages = new UserPages(application.orElse(_ -> pages), config.node().isBroker());
    this.resources = new NodeResources(config.node().budgets());
    this.host =
        host.with(new DescriptorRetryDisk(host.disk(), host.clock(), resources.openFiles()));
    this.net = new SecureNet(host, config);
    this.config = config;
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

  private void startParts() throws IOException, InterruptedException {
    net.load();
    web = serveWeb();
    ConnectionPool network = connect(config.network().nodes().controllers());
    LogDirectories directories = DataDirectories.open(host, config, network, resources);
    closings.push(directories::close);
    Listeners listeners = new Listeners(net, config);
    closings.push(listeners::close);
    endpoints = listeners.endpoints();
    Node node = new Node(host, config, settings, directories, resources);
    LogDirectory home = directories.metadata();
    ControllerPart controller =
        new ControllerPart(node, logs.open(host.with(home.disk()), config, home, network), network);
    metadata = controller.metadata();
    AutoJoin join = new AutoJoin(host, config, network);
    closings.push(join::close);
    join.start();
    SecurityPart security = new SecurityPart(node, controller);
    ConnectionsPart connections = new ConnectionsPart(node, controller, security, listeners);

    List<Part> parts = new ArrayList<>(List.of(controller, security));
    BrokerDisks disks = new BrokerDisks(directories, config, controller.metadata(), host.clock());
    Optional<BrokerLifecycle> broker = Optional.empty();
    Optional<LazyRegistry> registry = Optional.empty();
    if (config.node().isBroker()) {
      BrokerLifecycle self = lifecycle(node, controller, disks);
      closings.push(() -> closeUnder(self.lastEpoch(), directories));
      BrokerPeers peers = connectToBrokers(controller.metadata());
      PartitionLocator locator = new PartitionLocator(partitions, metadata);
      coordinators =
          new CoordinatorsPart(
              node,
              controller,
              self,
              locator,
              peers,
              connectToBrokers(controller.metadata()),
              connectToBrokers(controller.metadata()));
      SchemasPart schemas =
          new SchemasPart(node, controller, security, coordinators.topics(), locator, peers);
      registry = Optional.of(schemas.registry());
      Observer observer = connections.observer();
      ArchivePart archive =
          new ArchivePart(node, controller, self, partitions, coordinators.transactions());
      ReplicasPart replicas =
          new ReplicasPart(
              node,
              controller,
              self,
              peers,
              archive,
              coordinators,
              observer.traffic(),
              schemas.checks());
      QueuesPart queues =
          new QueuesPart(node, metadata, locator, coordinators, replicas.producer(), peers);
      parts.addAll(List.of(replicas, coordinators, queues, schemas, archive));
      parts.add(
          new WebPart(
              node, security, observer, partitions, List.of(coordinators.lags(), queues.lags())));
      parts.add(new ClusterPart(node, controller));
      parts.add(new StreamsPart(coordinators, connections));
      parts.add(new TelemetryPart(node, controller));
      parts.add(new TrashPart(node, controller, coordinators, partitions, peers));
      security
          .audit()
          .ifPresent(queue -> parts.add(new AuditPart(node, queue, replicas.producer())));
      controller
          .runtime()
          .addListener(new Removal(host.disk(), config, self.incarnation(), whenRemoved));
      broker = Optional.of(self);
    }
    parts.add(connections);
    DisksPart health = new DisksPart(node, disks, broker, partitions, connections::closeClients);
    parts.add(health);
    disksPart = health;
    parts.add(new MembershipPart(node, controller, broker));

    parts.forEach(controller.runtime()::addListener);
    for (Part part : parts) {
      closings.push(part::close);
      part.start();
    }
    ConnectionAddresses addresses = new ConnectionAddresses(config);
    connections.serveClients(parts, handler -> gate.apply(health.over(addresses.over(handler))));
    List<MetricSource> metrics = new ArrayList<>();
    parts.forEach(part -> metrics.addAll(part.metrics()));
    WebPasswords passwords = new WebPasswords(host, metadata, connections::verifyPassword);
    pages.begin(metrics, security.pageAccess(passwords), this::obstacle, () -> backlog(controller));
    closings.push(pages::end);
    if (registry.isPresent() && !web.isEmpty()) {
      userPages.begin(
          WebPart.users(node, net, metadata, connections, security, passwords),
          registry.get(),
          security.authorizer());
      closings.push(userPages::end);
    }
    config.push().ifPresent(this::push);
  }

  /// A broker that has not registered keeps the epoch of its last shutdown: nothing was lost since.
  private static void closeUnder(long brokerEpoch, LogDirectories directories) {
    if (brokerEpoch >= 0) {
      directories.closeUnder(brokerEpoch);
    }
  }

  /// Opens the HTTP listeners. If an address is taken, the node starts without it and logs a
  /// warning.
  private List<Net.Endpoint> serveWeb() {
    List<Net.Endpoint> bound = new ArrayList<>();
    WebServer server = new WebServer(host, config.node().budgets().http(config.settings()));
    server.onCount(resources::noteWebConnections);
    closings.push(server::close);
    for (Listener listener : config.network().web()) {
      try {
        Net.Listener socket =
            net.of(listener.security(), BrokerKeys.HTTP_LISTENERS.name()).listen(listener.bind());
        server.serve(
            socket,
            new HttpRequest.Entrance(listener.isLoopback(), listener.security().tls().isPresent()),
            pages.and(userPages));
        bound.add(socket.endpoint());
      } catch (IOException e) {
        LOG.warn(
            "No metrics and health checks over HTTP: {}. Set {} to another address, or to none",
            e.getMessage(),
            BrokerKeys.HTTP_LISTENERS);
      }
    }
    return bound;
  }

  private void push(PushSettings to) {
    MetricPusher pusher = new MetricPusher(host, to, config.node().id(), pages);
    closings.push(pusher::stop);
    pusher.start();
  }

  /// Returns the reason why this node is not serving, if any.
  Optional<String> obstacle() {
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
    return web;
  }

  /// Opens connections to the listener of other nodes that has these security settings.
  private ConnectionPool connect(ListenerSecurity security) throws IOException {
    ConnectionPool pool =
        net.pool(security, config.node().id(), config.network().nodes().maxResponseBytes());
    closings.push(pool::close);
    return pool;
  }

  private BrokerPeers connectToBrokers(ClusterMetadata metadata) throws IOException {
    return new BrokerPeers(
        connect(config.network().nodes().brokers()), metadata, config.network().interBroker());
  }

  private BrokerLifecycle lifecycle(Node node, ControllerPart controller, BrokerDisks disks) {
    Uuid incarnation = new Uuid(host.entropy().nextLong(), host.entropy().nextLong());
    BrokerLifecycle self =
        new BrokerLifecycle(
            host,
            controller.channel(),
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
  Partitions partitions() {
    return partitions;
  }

  /// For tests that watch the metadata. Empty until the node has read them.
  Optional<ClusterImage> image() {
    return Optional.ofNullable(metadata).map(ClusterMetadata::committed);
  }

  /// For tests that move coordinators.
  CoordinatorsPart coordinators() {
    return Objects.requireNonNull(coordinators);
  }
}
