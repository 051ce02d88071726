package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.bench.ClusterView;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Apache Kafka's command-line tools for clusters, on three nodes.
@Timeout(600)
@Tag("interop")
final class ClusterToolsTest {
  private static final String QUORUM = "org.apache.kafka.tools.MetadataQuorumCommand";
  private static final String ELECTION = "org.apache.kafka.tools.LeaderElectionCommand";
  private static final String REASSIGN =
      "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
  private static final String FEATURES = "org.apache.kafka.tools.FeatureCommand";
  private static final String CLUSTER_TOOL = "org.apache.kafka.tools.ClusterTool";
  private static final String TOPICS = "org.apache.kafka.tools.TopicCommand";
  private static final String CONFIGS = "org.apache.kafka.tools.ConfigCommand";

  /// The tests elect leaders themselves.
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.with("auto.leader.rebalance.enable", "false");

  @TempDir static Path folder;

  @Test
  void quorumIsDescribed() throws Exception {
    QuorumInfo quorum = CLUSTER.admin().describeMetadataQuorum().quorumInfo().get();

    assertThat(CLUSTER.kafkaTool(QUORUM, "describe", "--status"))
        .containsPattern("LeaderId:\\s+" + quorum.leaderId() + "\\n")
        .containsPattern("LeaderEpoch:\\s+[1-9]")
        .containsPattern("HighWatermark:\\s+[1-9]")
        .containsPattern("CurrentVoters:\\s+\\[.*1.*2.*3.*]")
        .containsPattern("CurrentObservers:\\s+\\[]");
    List<List<String>> replicas =
        CLUSTER
            .kafkaTool(QUORUM, "describe", "--replication")
            .lines()
            .skip(1)
            .map(line -> List.of(line.strip().split("\\s+", -1)))
            .toList();
    assertThat(replicas).extracting(List::getFirst).containsExactlyInAnyOrder("1", "2", "3");
    assertThat(replicas)
        .filteredOn(words -> words.getLast().equals("Leader"))
        .singleElement()
        .satisfies(words -> assertThat(words).startsWith(quorum.leaderId() + ""));
    assertThat(replicas).filteredOn(words -> words.getLast().equals("Follower")).hasSize(2);
    // A controller reports the same as a broker.
    assertThat(
            CLUSTER.tool(
                QUORUM, "--bootstrap-controller", CLUSTER.controllers(), "describe", "--status"))
        .containsPattern("CurrentVoters:\\s+\\[.*1.*2.*3.*]");
  }

  @Test
  void voterIsRemovedAndAddedAgain() throws Exception {
    QuorumInfo quorum = CLUSTER.admin().describeMetadataQuorum().quorumInfo().get();
    QuorumInfo.ReplicaState removed =
        quorum.voters().stream()
            .filter(voter -> voter.replicaId() != quorum.leaderId())
            .findFirst()
            .orElseThrow();
    int id = removed.replicaId();

    CLUSTER.kafkaTool(
        QUORUM,
        "remove-controller",
        "--controller-id",
        Integer.toString(id),
        "--controller-directory-id",
        removed.replicaDirectoryId().toString());
    KafkaClients.await(() -> !voters().contains(id));
    assertThat(voters()).hasSize(2);
    CLUSTER.kafkaTool(
        QUORUM, "--command-config", controllerConfig(removed).toString(), "add-controller");

    KafkaClients.await(() -> voters().contains(id));
    CLUSTER.awaitWhole();
  }

  private static List<Integer> voters() throws Exception {
    return CLUSTER.admin().describeMetadataQuorum().quorumInfo().get().voters().stream()
        .map(QuorumInfo.ReplicaState::replicaId)
        .toList();
  }

  /// The tool reads a controller's details from that node's files.
  private static Path controllerConfig(QuorumInfo.ReplicaState voter) throws Exception {
    Path config = folder.resolve("controller.properties");
    Files.writeString(
        config,
        """
        process.roles=controller
        node.id=%d
        controller.listener.names=CONTROLLER
        listeners=CONTROLLER://%s
        controller.quorum.bootstrap.servers=%s
        log.dirs=%s
        """
            .formatted(
                voter.replicaId(),
                CLUSTER.controllerAddress(voter.replicaId()),
                CLUSTER.controllers(),
                CLUSTER.node(voter.replicaId()).dataDirectory()));
    return config;
  }

  @Test
  void preferredLeaderIsElected() throws Exception {
    CLUSTER.createTopic("preferred", List.of(List.of(1, 2, 3), List.of(1, 3, 2)), Map.of());
    // The preferred replica changes; the leader stays.
    reassign("preferred", 0, List.of(2, 1, 3));
    reassign("preferred", 1, List.of(3, 2, 1));
    assertThat(CLUSTER.view().leader("preferred", 0)).isEqualTo(1);

    assertThat(
            CLUSTER.kafkaTool(
                ELECTION,
                "--election-type",
                "preferred",
                "--topic",
                "preferred",
                "--partition",
                "0"))
        .contains("Successfully completed leader election (PREFERRED)", "preferred-0");
    KafkaClients.await(() -> CLUSTER.view().leader("preferred", 0) == 2);
    assertThat(CLUSTER.view().leader("preferred", 1)).isEqualTo(1);
    CLUSTER.kafkaTool(ELECTION, "--election-type", "preferred", "--all-topic-partitions");
    KafkaClients.await(() -> CLUSTER.view().leader("preferred", 1) == 3);
    // The second time there is nothing to do.
    assertThat(
            CLUSTER.kafkaTool(
                ELECTION,
                "--election-type",
                "preferred",
                "--topic",
                "preferred",
                "--partition",
                "0"))
        .contains("Valid replica already elected");
  }

  private static void reassign(String topic, int partition, List<Integer> replicas)
      throws Exception {
    var key = new TopicPartition(topic, partition);
    var target = Optional.of(new NewPartitionReassignment(replicas));
    CLUSTER.admin().alterPartitionReassignments(Map.of(key, target)).all().get();
    KafkaClients.await(
        () ->
            CLUSTER
                .admin()
                .listPartitionReassignments(Set.of(key))
                .reassignments()
                .get()
                .isEmpty());
  }

  @Test
  void leaderOutOfSyncIsElectedOnlyByForce() throws Exception {
    CLUSTER.createTopic("unclean", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "1"));
    produce("unclean", "both have this");
    CLUSTER.node(2).stop();
    produce("unclean", "only node 1 has this");
    CLUSTER.node(1).stop();
    CLUSTER.node(2).launch();
    CLUSTER.node(2).awaitReady();

    KafkaClients.await(() -> CLUSTER.view().leader("unclean", 0) < 0);
    assertThat(topics("--unavailable-partitions")).contains("Topic: unclean");
    CLUSTER.kafkaTool(
        ELECTION, "--election-type", "unclean", "--topic", "unclean", "--partition", "0");
    KafkaClients.await(() -> CLUSTER.view().leader("unclean", 0) == 2);
    produce("unclean", "after");
    CLUSTER.start(1);
    CLUSTER.awaitWhole("unclean");

    assertThat(CLUSTER.clients().readAll("unclean"))
        .extracting(ConsumerRecord::value)
        .containsExactly("both have this", "after");
    assertThat(topics("--unavailable-partitions")).isEmpty();
  }

  private static void produce(String topic, String value) throws Exception {
    try (var producer = CLUSTER.clients().producer("reconnect.backoff.max.ms", 100)) {
      producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
    }
  }

  @Test
  void partitionsAreReassigned() throws Exception {
    CLUSTER.createTopic("moved", List.of(List.of(1, 2), List.of(2, 1)), Map.of());
    for (int i = 0; i < 10; i++) {
      produce("moved", "v" + i);
    }
    Path topics = folder.resolve("topics.json");
    Files.writeString(topics, "{\"topics\": [{\"topic\": \"moved\"}], \"version\": 1}");
    assertThat(
            CLUSTER.kafkaTool(
                REASSIGN,
                "--generate",
                "--topics-to-move-json-file",
                topics.toString(),
                "--broker-list",
                "2,3"))
        .contains("Current partition replica assignment", "Proposed partition reassignment");
    Path plan =
        plan(
            """
            {"topic": "moved", "partition": 0, "replicas": [3, 1]},
            {"topic": "moved", "partition": 1, "replicas": [2, 3]}
            """);

    assertThat(
            CLUSTER.kafkaTool(
                REASSIGN,
                "--execute",
                "--reassignment-json-file",
                plan.toString(),
                "--throttle",
                "100000000"))
        .contains("Successfully started partition reassignments");

    CLUSTER.view().awaitInSync(List.of("moved"));
    KafkaClients.await(
        () -> CLUSTER.admin().listPartitionReassignments().reassignments().get().isEmpty());
    assertThat(CLUSTER.kafkaTool(REASSIGN, "--verify", "--reassignment-json-file", plan.toString()))
        .contains(
            "Reassignment of partition moved-0 is completed",
            "Reassignment of partition moved-1 is completed",
            "Clearing broker-level throttles");
    assertThat(CLUSTER.kafkaTool(TOPICS, "--describe", "--topic", "moved"))
        .containsPattern("Partition: 0.*Replicas: 3,1")
        .containsPattern("Partition: 1.*Replicas: 2,3");
    assertThat(CLUSTER.clients().readAll("moved")).hasSize(10);
  }

  private static Path plan(String partitions) throws Exception {
    Path plan = Files.createTempFile(folder, "plan", ".json");
    Files.writeString(plan, "{\"version\": 1, \"partitions\": [%s]}".formatted(partitions));
    return plan;
  }

  /// All checks that need a stopped node, so that it is stopped only once.
  @Test
  void nodeThatIsAwayIsSeenAndTakenOut() throws Exception {
    CLUSTER.createTopic("whole", List.of(List.of(1, 2)), Map.of());
    CLUSTER.createTopic("at", List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
    CLUSTER.createTopic("under", List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "3"));
    CLUSTER.createTopic("gone", List.of(List.of(3)), Map.of("min.insync.replicas", "1"));
    CLUSTER.createTopic("cancelled", List.of(List.of(1, 2)), Map.of());
    assertThat(topics("--under-replicated-partitions")).isEmpty();

    CLUSTER.node(3).stop();
    try {
      KafkaClients.await(() -> CLUSTER.view().leader("gone", 0) < 0);
      partitionsThatLackReplicasAreListed();
      reassignmentIsCancelled();
      brokerIsUnregistered();
    } finally {
      CLUSTER.start(3);
    }
    CLUSTER.awaitWhole("whole", "at", "under", "gone", "cancelled");

    assertThat(topics("--under-replicated-partitions")).isEmpty();
    assertThat(endpoints()).contains("127.0.0.1");
  }

  private static void partitionsThatLackReplicasAreListed() throws Exception {
    assertThat(topics("--under-replicated-partitions"))
        .contains("Topic: at", "Topic: under", "Topic: gone")
        .doesNotContain("Topic: whole");
    assertThat(topics("--unavailable-partitions"))
        .contains("Topic: gone")
        .doesNotContain("Topic: at", "Topic: under", "Topic: whole");
    assertThat(topics("--at-min-isr-partitions"))
        .contains("Topic: at")
        .doesNotContain("Topic: under");
    assertThat(topics("--under-min-isr-partitions"))
        .contains("Topic: under")
        .doesNotContain("Topic: at", "Topic: whole");
  }

  private static String topics(String filter) throws Exception {
    return CLUSTER.kafkaTool(TOPICS, "--describe", filter);
  }

  /// A reassignment to a node that is down cannot complete.
  private static void reassignmentIsCancelled() throws Exception {
    var target = Optional.of(new NewPartitionReassignment(List.of(1, 3)));
    CLUSTER
        .admin()
        .alterPartitionReassignments(Map.of(new TopicPartition("cancelled", 0), target))
        .all()
        .get();
    assertThat(CLUSTER.kafkaTool(REASSIGN, "--list")).contains("cancelled-0").contains("adding: 3");

    Path plan = plan("{\"topic\": \"cancelled\", \"partition\": 0, \"replicas\": [1, 3]}");
    assertThat(
            CLUSTER.kafkaTool(
                REASSIGN,
                "--cancel",
                "--preserve-throttles",
                "--reassignment-json-file",
                plan.toString()))
        .contains("Successfully cancelled partition reassignment for: cancelled-0");
    assertThat(CLUSTER.kafkaTool(REASSIGN, "--list")).doesNotContain("cancelled-0");
    assertThat(CLUSTER.kafkaTool(TOPICS, "--describe", "--topic", "cancelled"))
        .containsPattern("Replicas: 1,2");
  }

  private static void brokerIsUnregistered() throws Exception {
    assertThat(endpoints()).containsPattern("(?m)^3\\s+127.0.0.1.*fenced");
    assertThat(
            CLUSTER.tool(
                CLUSTER_TOOL, "unregister", "--bootstrap-server", CLUSTER.bootstrap(), "--id", "3"))
        .contains("Broker 3 is no longer registered");
    assertThat(endpoints()).doesNotContainPattern("(?m)^3\\s+");
  }

  private static String endpoints() throws Exception {
    return CLUSTER.tool(
        CLUSTER_TOOL,
        "list-endpoints",
        "--bootstrap-server",
        CLUSTER.bootstrap(),
        "--include-fenced-brokers");
  }

  @Test
  void clusterIsNamed() throws Exception {
    String clusterId = CLUSTER.admin().describeCluster().clusterId().get();

    assertThat(CLUSTER.tool(CLUSTER_TOOL, "cluster-id", "--bootstrap-server", CLUSTER.bootstrap()))
        .contains("Cluster ID: " + clusterId);
    assertThat(
            CLUSTER.tool(
                CLUSTER_TOOL, "list-endpoints", "--bootstrap-controller", CLUSTER.controllers()))
        .contains("127.0.0.1", "controller");
  }

  @Test
  void featuresAreDescribedAndChanged() throws Exception {
    // The tool is older than the protocol and may have only a number for the newest version.
    assertThat(CLUSTER.kafkaTool(FEATURES, "describe"))
        .containsPattern("metadata.version.*FinalizedVersionLevel: (4\\.|UNKNOWN 33)")
        .containsPattern("eligible.leader.replicas.version.*FinalizedVersionLevel: 1");

    assertThat(CLUSTER.kafkaTool(FEATURES, "downgrade", "--feature", "transaction.version=1"))
        .contains("transaction.version was downgraded to 1");
    assertThat(CLUSTER.kafkaTool(FEATURES, "upgrade", "--feature", "transaction.version=2"))
        .contains("transaction.version was upgraded to 2");
    assertThat(CLUSTER.kafkaTool(FEATURES, "describe"))
        .containsPattern("transaction.version.*FinalizedVersionLevel: 2");
  }

  @Test
  void brokerConfigsAreDynamic() throws Exception {
    configs("--alter", "--entity-name", "2", "--add-config", "log.retention.ms=7000000");
    configs("--alter", "--entity-default", "--add-config", "log.retention.ms=8000000");

    assertThat(configs("--describe", "--entity-name", "2"))
        .contains("log.retention.ms=7000000", "DYNAMIC_BROKER_CONFIG:log.retention.ms=7000000")
        .contains("DYNAMIC_DEFAULT_BROKER_CONFIG:log.retention.ms=8000000");
    assertThat(configs("--describe", "--entity-name", "1"))
        .doesNotContain("log.retention.ms=7000000");
    assertThat(configs("--describe", "--entity-default")).contains("log.retention.ms=8000000");
    configs("--alter", "--entity-name", "2", "--delete-config", "log.retention.ms");
    configs("--alter", "--entity-default", "--delete-config", "log.retention.ms");
    assertThat(configs("--describe", "--entity-default")).doesNotContain("log.retention.ms");
  }

  private static String configs(String... arguments) throws Exception {
    var all = new java.util.ArrayList<>(List.of("--entity-type", "brokers"));
    all.addAll(List.of(arguments));
    return CLUSTER.kafkaTool(CONFIGS, all.toArray(String[]::new));
  }

  @Test
  void clusterStatusIsOneScreen() throws Exception {
    assumeThat(BrokerProcessExtension.kind().isMillrace()).isTrue();
    String address = CLUSTER.bootstrap().split(",", -1)[0];

    String screen =
        Tool.run(
                List.of(
                    Repository.find().launcher().toString(),
                    "cluster",
                    "status",
                    "--bootstrap",
                    address))
            .orFail()
            .output();

    assertThat(screen)
        .containsPattern("controller [123] in epoch \\d+, 3 voters, 3 brokers")
        .contains(address, "rack-" + ClusterView.NODES, "leads", "without a leader");
  }
}
