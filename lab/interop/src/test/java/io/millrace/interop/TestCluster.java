package io.millrace.interop;

import io.millrace.bench.ClusterView;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Three node processes for all tests of a class, like [BrokerProcessExtension]'s one. Each is both
/// broker and controller, with the ids 1 to 3, in racks `rack-1` to `rack-3`. A test must leave all
/// of them running.
public final class TestCluster implements BeforeAllCallback, AfterAllCallback {
  /// Otherwise a Kafka broker is declared dead after 9 s.
  private static final Map<String, String> KAFKA_SETTINGS =
      Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500");

  private final Map<String, String> settings;
  private @Nullable LocalCluster cluster;
  private @Nullable Admin admin;

  private TestCluster(Map<String, String> settings) {
    this.settings = settings;
  }

  /// Nodes with these settings, in which `{id}` stands for the id of the node.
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
    return new TestCluster(settings);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    Repository repository = Repository.find();
    String name = context.getRequiredTestClass().getSimpleName();
    Path folder = repository.root().resolve("lab/interop/target/brokers").resolve(name);
    BrokerProcessExtension.deleteRecursively(folder);
    LocalCluster starting =
        BrokerProcessExtension.kind().createCluster(repository, folder, settings);
    cluster = starting;
    try {
      starting.start();
    } catch (IOException e) {
      starting.close();
      throw e;
    }
    admin = clients().admin();
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    try (LocalCluster stopping = cluster()) {
      admin().close();
      List<Integer> codes = stopping.stop();
      if (BrokerProcessExtension.kind().isMillrace()
          && codes.stream().anyMatch(code -> code != 0)) {
        throw new IllegalStateException("SIGTERM: exit codes " + codes + "; " + outputTails());
      }
    }
  }

  private LocalCluster cluster() {
    return Objects.requireNonNull(cluster, "the cluster has not been started");
  }

  /// A client that lives as long as the cluster.
  public Admin admin() {
    return Objects.requireNonNull(admin, "the cluster has not been started");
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

  /// The node with an id from 1 to 3.
  public NodeProcess node(int id) {
    return cluster().node(id);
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
    for (int id = 1; id <= ClusterView.NODES; id++) {
      tails.append("\nnode ").append(id).append(":\n").append(node(id).outputTail());
    }
    return tails.toString();
  }
}
