package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.bench.ClusterView;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.KafkaTools;
import io.millrace.interop.Shell;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Clusters whose nodes are added and removed as the README describes. Millrace only: each broker
/// has its own way to replicate the metadata.
@Timeout(600)
@Tag("interop")
final class GrowTest {
  private static final TopicPartition KEPT = new TopicPartition("kept", 0);
  private static final AtomicInteger TESTS = new AtomicInteger();

  private final Repository repository = Repository.find();
  private final Path folder;
  private final List<NodeAddress> nodes = NodeAddress.free(3);

  /// Each test keeps the logs of its nodes.
  GrowTest() {
    folder =
        repository.root().resolve("lab/interop/target/brokers/GrowTest-" + TESTS.incrementAndGet());
  }

  /// Starts like Kafka's sample configuration: one controller that knows of no other, and a broker
  /// that knows of this one.
  @Test
  void onlyControllerIsReplacedWhileItsBrokerRuns() throws Exception {
    assumeThat(BrokerProcessExtension.kind().isMillrace()).isTrue();
    BrokerProcessExtension.deleteRecursively(folder);
    String known = nodes.get(1).controller();
    String broker = "PLAINTEXT://" + nodes.getFirst().bootstrap();
    try (NodeProcess controller = controller(2);
        NodeProcess other = controller(3);
        NodeProcess serving =
            node(
                1,
                Map.of(
                    "process.roles",
                    "broker",
                    "listeners",
                    broker,
                    "controller.quorum.bootstrap.servers",
                    known))) {
      controller.start();
      serving.start();
      var clients = new KafkaClients(serving.bootstrap());
      clients.createTopic("kept", 1);
      produce(clients, "one");
      awaitStatus("1 +serving .*follows, 0 records of lag");
      awaitStatus("2 +controller .*leads");

      join(other, 3);
      KafkaClients.await("the removal of node 2", () -> removeVoter(2).exitCode() == 0);
      KafkaClients.await("its return", () -> addVoter(2, controller.address()).exitCode() == 0);
      Shell shell = new Shell(folder, serving.bootstrap());
      shell.run("millrace cluster remove 2 > removal 2>&1 &");
      KafkaClients.await(
          "the request to stop node 2",
          () -> shell.run("cat removal").out().contains("stop node 2 now"));
      assertThat(controller.stop()).isZero();
      KafkaClients.await(
          "the end of the removal",
          () -> shell.run("cat removal").out().contains("node 2 is removed"));
      assertThat(cluster("remove", "2").errors()).contains("there is no node 2");

      clients.createTopic("new", 1);
      produce(clients, "two");
      assertThat(clients.readAll("kept")).hasSize(2);
      assertThat(other.stop()).isZero();
      assertThat(cluster("status").output()).contains("NO CONTROLLER", "0 without a leader");
      other.start();
      assertThat(serving.stop()).isZero();
    }
  }

  @Test
  void aNodeThatRefusesABrokerGetsNoVote() throws Exception {
    assumeThat(BrokerProcessExtension.kind().isMillrace()).isTrue();
    BrokerProcessExtension.deleteRecursively(folder);
    try (NodeProcess controller = withLogin(2, "controller", " user_broker=secret");
        NodeProcess broker = withLogin(1, "broker", "")) {
      controller.start();
      broker.start();
      try (NodeProcess refusing = withLogin(3, "controller", "")) {
        refusing.start();
        assertThat(addVoter(3, refusing.address()).errors()).contains("broker 1 cannot use it");
        assertThat(refusing.stop()).isZero();
      }
      try (NodeProcess accepting = withLogin(3, "controller", " user_broker=secret")) {
        join(accepting, 3);
        awaitStatus("2 voters");
      }
    }
  }

  /// A node whose user has the name of its role.
  private NodeProcess withLogin(int id, String role, String otherUsers) throws IOException {
    NodeAddress node = nodes.get(id - 1);
    return node(
        id,
        Map.of(
            "process.roles",
            role,
            "listeners",
            role.equals("broker")
                ? "PLAINTEXT://" + node.bootstrap()
                : "CONTROLLER://" + node.controller(),
            "controller.quorum.bootstrap.servers",
            nodes.get(1).controller(),
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN",
            "sasl.jaas.config",
            "PlainLoginModule required username=%s password=secret%s;"
                .formatted(role, otherUsers)));
  }

  private NodeProcess controller(int id) throws IOException {
    NodeAddress node = nodes.get(id - 1);
    return node(
        id,
        Map.of(
            "process.roles",
            "controller",
            "listeners",
            "CONTROLLER://" + node.controller(),
            "controller.quorum.bootstrap.servers",
            nodes.get(1).controller()));
  }

  @Test
  void nodeThatWasAloneBecomesTheFirstOfThree() throws Exception {
    assumeThat(BrokerProcessExtension.kind().isMillrace()).isTrue();
    BrokerProcessExtension.deleteRecursively(folder);
    String clusterId;
    try (NodeProcess alone =
        node(1, Map.of("listeners", "PLAINTEXT://" + nodes.getFirst().bootstrap()))) {
      alone.start();
      var clients = new KafkaClients(alone.bootstrap());
      clients.createTopic("kept", 1);
      produce(clients, "alone");
      clusterId = clusterId(clients);
      alone.stop();
    }

    try (NodeProcess first =
            node(1, Map.of("controller.quorum.voters", NodeAddress.voters(nodes.subList(0, 1))));
        NodeProcess second = joining(2);
        NodeProcess third = joining(3)) {
      first.start();
      join(second, 2);
      join(third, 3);

      var others = new KafkaClients(nodes.get(1).bootstrap() + "," + nodes.get(2).bootstrap());
      assertThat(clusterId(others)).isEqualTo(clusterId);
      try (Admin admin = others.admin()) {
        KafkaClients.await(
            "three brokers", () -> admin.describeCluster().nodes().get().size() == 3);
        assertThat(cluster("replicate", "--factor", "3").orFail().output())
            .contains("every partition has at least 3 replicas in sync");
        assertThat(replicas(admin)).hasSize(3).startsWith(1);
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters()).hasSize(3);
      }
      // The others keep the metadata and the records, and can do without it.
      first.kill();
      produce(others, "without the first");
      assertThat(others.readAll("kept"))
          .extracting(ConsumerRecord::value)
          .containsExactly("alone", "without the first");
      others.createTopic("new", 1);

      KafkaClients.await(
          "node 1 is shown as silent",
          () ->
              new Shell(folder, second.bootstrap())
                  .run("millrace cluster status")
                  .out()
                  .contains("votes, NO CONTACT"));

      first.start();
      loseAndJoinAgain(third, 3);
      assertThat(drainThird().errors()).contains("such as kept-0: add a broker");
      try (Admin admin = others.admin()) {
        place(admin, 3, 1);
        assertThat(drainThird().output()).contains("broker 3 holds nothing");
        assertThat(replicas(admin)).containsExactly(2, 1);
      }
      cluster("remove-voter", "3").orFail();
      awaitStatus("3 +draining .*follows, 0 records of lag");
      assertThat(cluster("can-stop", "2").exitCode()).isOne();
      cluster("move", "kept", "0", "--to", "1,2").orFail();
      assertThat(cluster("remove", "3").orFail().output()).contains("node 3 is removed");
      assertThat(third.awaitStop()).isZero();
      assertThat(cluster("status").output()).contains("2 voters, 2 brokers");
      assertThat(cluster("balance").output()).contains("the balancer is on", "placed by hand");
      third.launch();
      assertThatThrownBy(third::awaitReady).hasMessageContaining("was removed from its cluster");
      assertThat(others.readAll("kept")).hasSize(2);
      assertThat(first.stop()).isZero();
      assertThat(second.stop()).isZero();
    }
  }

  @Test
  void onlyANodeThatHasStartedGetsAVote() throws Exception {
    assumeThat(BrokerProcessExtension.kind().isMillrace()).isTrue();
    BrokerProcessExtension.deleteRecursively(folder);
    String bootstrap = "controller.quorum.bootstrap.servers";
    String known = nodes.getFirst().controller();
    try (NodeProcess first =
        node(1, Map.of("controller.quorum.voters", NodeAddress.voters(nodes.subList(0, 1))))) {
      first.start();
      try (NodeProcess broker =
          node(
              2,
              Map.of(
                  bootstrap,
                  known,
                  "process.roles",
                  "broker",
                  "listeners",
                  "PLAINTEXT://" + nodes.get(1).bootstrap()))) {
        broker.start();
        broker.kill();
      }
      cluster("remove", "2").orFail();

      // Only its registration shows that this node has a directory of the removed one.
      try (NodeProcess removed =
          node(
              2,
              Map.of(
                  bootstrap, known, "metadata.log.dir", folder.resolve("metadata").toString()))) {
        removed.launch();
        assertThat(addVoter(2, removed.address()).errors())
            .contains("has stopped during its start");
      }
      assertThat(cluster("status").output()).contains("1 voter");

      try (NodeProcess third =
          node(3, Map.of(bootstrap, known, "controller.quorum.auto.join.enable", "true"))) {
        third.start();
        assertThat(cluster("status").output()).contains("2 voters");
      }
    }
  }

  private NodeProcess joining(int id) throws IOException {
    String known = nodes.getFirst().controller();
    return node(id, Map.of("controller.quorum.bootstrap.servers", known));
  }

  private NodeProcess node(int id, Map<String, String> settings) throws IOException {
    NodeAddress node = nodes.get(id - 1);
    var all = new TreeMap<String, String>();
    all.put("node.id", Integer.toString(id));
    all.put("listeners", node.listeners());
    all.putAll(settings);
    return BrokerProcessExtension.kind()
        .create(repository, node, folder.resolve("node-" + id), all, Map.of());
  }

  /// Starts a node, which waits until it is made a voter, and makes it one.
  private void join(NodeProcess process, int id) throws Exception {
    process.launch();
    KafkaClients.await(
        "node " + id + " votes", () -> addVoter(id, process.address()).exitCode() == 0);
    process.awaitReady();
  }

  private Tool addVoter(int id, NodeAddress address) throws Exception {
    return cluster("add-voter", "--voter", id + "@" + address.controller());
  }

  /// A voter that has lost its disk has forgotten its votes: it must not wait to be added as if it
  /// were new.
  private void loseAndJoinAgain(NodeProcess process, int id) throws Exception {
    process.kill();
    BrokerProcessExtension.deleteRecursively(process.dataDirectory());
    process.launch();
    assertThatThrownBy(process::awaitReady)
        .hasMessageContaining("node %d votes in the metadata quorum".formatted(id));

    removeVoter(id).orFail();
    join(process, id);
  }

  private Tool removeVoter(int id) throws Exception {
    var remove =
        List.of(
            "--bootstrap-server",
            nodes.getFirst().bootstrap(),
            "remove-controller",
            "--controller-id",
            Integer.toString(id),
            "--controller-directory-id",
            Uuid.ZERO_UUID.toString());
    return KafkaTools.run("org.apache.kafka.tools.MetadataQuorumCommand", remove);
  }

  private void awaitStatus(String line) throws Exception {
    Pattern wanted = Pattern.compile(line);
    KafkaClients.await(line, () -> wanted.matcher(cluster("status").output()).find());
  }

  private Tool drainThird() throws Exception {
    return cluster("drain", "--broker", "3");
  }

  private Tool cluster(String command, String... options) throws Exception {
    var all = new ArrayList<>(List.of(repository.launcher().toString(), "cluster", command));
    all.addAll(List.of("--bootstrap", nodes.getFirst().bootstrap()));
    all.addAll(List.of(options));
    return Tool.run(all);
  }

  /// Gives the topic replicas on these nodes, and waits until they are in sync.
  private static void place(Admin admin, Integer... wanted) throws Exception {
    var target = Optional.of(new NewPartitionReassignment(List.of(wanted)));
    admin.alterPartitionReassignments(Map.of(KEPT, target)).all().get();
    KafkaClients.await(
        "replicas on " + List.of(wanted), () -> replicas(admin).equals(List.of(wanted)));
    new ClusterView(admin).awaitInSync(List.of(KEPT.topic()));
  }

  private static List<Integer> replicas(Admin admin) throws Exception {
    TopicDescription topic =
        admin.describeTopics(List.of(KEPT.topic())).allTopicNames().get().get(KEPT.topic());
    return Objects.requireNonNull(topic).partitions().getFirst().replicas().stream()
        .map(Node::id)
        .toList();
  }

  private static void produce(KafkaClients clients, String value) throws Exception {
    try (var producer = clients.producer("reconnect.backoff.max.ms", 100)) {
      producer.send(new ProducerRecord<>(KEPT.topic(), KEPT.partition(), null, value)).get();
    }
  }

  private static String clusterId(KafkaClients clients) throws Exception {
    try (Admin admin = clients.admin()) {
      return admin.describeCluster().clusterId().get();
    }
  }
}
