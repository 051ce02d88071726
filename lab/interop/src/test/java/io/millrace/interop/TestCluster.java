package io.millrace.interop;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.ClusterView;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A cluster of node processes. Each is both broker and controller, and their ids begin with 1.
///
/// A test class registers [#with] as an extension, or a test creates its own with a [Builder], and
/// starts and closes it.
public final class TestCluster implements BeforeAllCallback, AfterAllCallback, AutoCloseable {
  /// Otherwise a Kafka broker is declared dead after 9 s.
  private static final Map<String, String> KAFKA_SETTINGS =
      Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500");

  private final Builder plan;
  private final List<Web> webs = new ArrayList<>();
  private @Nullable LocalCluster cluster;
  private @Nullable Admin admin;

  private TestCluster(Builder plan) {
    this.plan = plan;
  }

  /// Describes a cluster. It has three nodes unless [#nodes] says otherwise.
  public static final class Builder {
    private final BrokerKind kind;
    private final List<Function<NodeAddress, Map<String, String>>> layers = new ArrayList<>();
    private Repository repository = Repository.find();
    private int count = ClusterView.NODES;
    private String host = "127.0.0.1";
    private @Nullable String httpScheme;
    private Map<String, String> environment = Map.of();

    private Builder(BrokerKind kind) {
      this.kind = kind;
    }

    public Builder nodes(int count) {
      this.count = count;
      return this;
    }

    /// Sets the name of this machine in the nodes' listeners.
    public Builder host(String host) {
      this.host = host;
      return this;
    }

    /// Sets where the nodes' program comes from.
    public Builder repository(Repository repository) {
      this.repository = repository;
      return this;
    }

    /// Gives each node an HTTP listener. The scheme `https` needs a key store among the settings.
    public Builder http(String scheme) {
      this.httpScheme = scheme;
      return this;
    }

    public Builder environment(Map<String, String> environment) {
      this.environment = environment;
      return this;
    }

    /// Adds settings, which override earlier ones. `{id}` in a value stands for the id of the node.
    public Builder settings(Map<String, String> settings) {
      return settingsByNode(_ -> settings);
    }

    public Builder settingsByNode(Function<NodeAddress, Map<String, String>> settings) {
      layers.add(settings);
      return this;
    }

    /// Creates the nodes in `node-1` and so on of this folder, without starting them.
    public TestCluster create(Path folder) throws IOException {
      var created = new TestCluster(this);
      created.createNodes(folder);
      return created;
    }

    /// A cluster for all tests of the class that registers it. They must leave all nodes running.
    public TestCluster extension() {
      return new TestCluster(this);
    }
  }

  /// Three nodes of this kind, whose internal topics have three replicas.
  public static Builder of(BrokerKind kind) {
    return new Builder(kind).settings(BrokerKind.REPLICATED_STATE);
  }

  /// Millrace with its defaults, whichever broker the other tests use.
  public static Builder millrace() {
    return new Builder(BrokerKind.MILLRACE_FSYNC);
  }

  /// An extension with three nodes of the broker under test, in racks `rack-1` to `rack-3`, and
  /// with these settings.
  public static TestCluster with(String... namesAndValues) {
    var settings = new TreeMap<String, String>();
    if (!BrokerProcessExtension.kind().isMillrace()) {
      settings.putAll(KAFKA_SETTINGS);
    }
    settings.put("broker.rack", "rack-{id}");
    // Groups and transactions may move with every kill: a few partitions are enough to test that.
    settings.put("offsets.topic.num.partitions", "6");
    settings.put("transaction.state.log.num.partitions", "6");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return of(BrokerProcessExtension.kind()).settings(settings).extension();
  }

  private void createNodes(Path folder) throws IOException {
    List<NodeAddress> addresses = new ArrayList<>();
    for (NodeAddress free : NodeAddress.free(plan.count)) {
      addresses.add(new NodeAddress(free.id(), plan.host, free.port(), free.controllerPort()));
      if (plan.httpScheme != null) {
        webs.add(new Web(FreePorts.next()));
      }
    }
    cluster =
        plan.kind.createCluster(
            plan.repository, addresses, folder, this::settingsOf, plan.environment);
  }

  private Map<String, String> settingsOf(NodeAddress node) {
    var settings = new TreeMap<String, String>();
    if (plan.httpScheme != null) {
      settings.put("http.listeners", httpAddress(node.id()));
    }
    plan.layers.forEach(layer -> settings.putAll(layer.apply(node)));
    return settings;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    createNodes(BrokerProcessExtension.emptyFolder(context.getRequiredTestClass().getSimpleName()));
    start();
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    try {
      closeAdmin();
      List<Integer> codes = stop();
      // Kafka's broker ends with the exit code of the signal.
      if (plan.kind.isMillrace()
          && (codes.isEmpty() || codes.stream().anyMatch(code -> code != 0))) {
        throw new IllegalStateException("SIGTERM: exit codes " + codes + "; " + outputTails());
      }
    } finally {
      close();
    }
  }

  /// Stops the running nodes with SIGTERM, and returns their exit codes.
  public List<Integer> stop() throws IOException, InterruptedException {
    return cluster().stop();
  }

  /// Kills the nodes that still run.
  @Override
  public void close() {
    closeAdmin();
    cluster().close();
  }

  private void closeAdmin() {
    if (admin != null) {
      admin.close(Duration.ZERO);
      admin = null;
    }
  }

  private LocalCluster cluster() {
    return Objects.requireNonNull(cluster, "the cluster has not been started");
  }

  /// A client that lives as long as the cluster.
  public Admin admin() {
    if (admin == null) {
      admin = clients().admin();
    }
    return admin;
  }

  public ClusterView view() {
    return new ClusterView(admin());
  }

  public String bootstrap() {
    return cluster().bootstrap();
  }

  /// The addresses of the nodes as controllers.
  public String controllers() {
    return cluster().controllers();
  }

  public String controllerAddress(int id) {
    return node(id).address().controller();
  }

  public KafkaClients clients() {
    return new KafkaClients(bootstrap());
  }

  /// The clients of the nodes' HTTP listeners, in the order of the ids.
  public List<Web> webs() {
    return List.copyOf(webs);
  }

  public String httpAddress(int id) {
    return plan.httpScheme + "://127.0.0.1:" + webs.get(id - 1).port();
  }

  public List<NodeProcess> nodes() {
    return cluster().nodes();
  }

  public NodeProcess node(int id) {
    return cluster().node(id);
  }

  /// Starts all nodes and waits until they serve. If one fails, none is left running.
  public void start() throws IOException, InterruptedException {
    try {
      cluster().start();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /// Starts a node that has ended and waits until it serves.
  public void start(int id) throws Exception {
    // Formats the disk if it was wiped, which is a separate step with Kafka.
    node(id).start();
  }

  /// Waits until all nodes take part again and every replica of these topics is in sync.
  public void awaitWhole(String... topics) throws Exception {
    view().awaitWhole(List.of(topics));
  }

  /// Creates a topic whose partitions are on these nodes, the first of each preferred as leader.
  public void createTopic(String topic, List<List<Integer>> replicas, Map<String, String> configs)
      throws Exception {
    var assignment = new TreeMap<Integer, List<Integer>>();
    replicas.forEach(nodes -> assignment.put(assignment.size(), nodes));
    KafkaFuture<Void> created =
        admin().createTopics(List.of(new NewTopic(topic, assignment).configs(configs))).all();
    created.get();
    view().awaitInSync(List.of(topic));
  }

  /// Runs one of Kafka's tools and returns what it printed; fails unless it ended with exit code 0.
  public String kafkaTool(String mainClass, String... arguments) throws Exception {
    var all = new ArrayList<>(List.of("--bootstrap-server", bootstrap()));
    all.addAll(List.of(arguments));
    return tool(mainClass, all.toArray(String[]::new));
  }

  /// The same with nothing but these arguments.
  public String tool(String mainClass, String... arguments) throws Exception {
    Tool tool = KafkaTools.run(mainClass, List.of(arguments)).orFail();
    return tool.output() + tool.errors();
  }

  /// The last lines that the nodes printed, for the messages of failures.
  public String outputTails() {
    var tails = new StringBuilder();
    for (int id = 1; id <= plan.count; id++) {
      tails.append("\nnode ").append(id).append(":\n").append(node(id).outputTail());
    }
    return tails.toString();
  }
}
