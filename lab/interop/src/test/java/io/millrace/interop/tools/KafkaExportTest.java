package io.millrace.interop.tools;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.ShareQueue;
import io.millrace.interop.ShareWire;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeLog;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeArchiveResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `millrace export`: clients see the same data in Apache Kafka as they saw in Millrace. The node
/// has two log directories, belongs to a cluster that was restored from a backup, and is killed.
@Timeout(900)
@Tag("interop")
final class KafkaExportTest {
  private static final TopicPartition RESTORED = new TopicPartition("restored", 0);
  private static final List<String> TOPICS =
      List.of("restored", "cold", "plain", "compacted", "transfers");
  private static final List<String> GROUPS = List.of("classic", "consumer", "mixed", "streams");
  private static final Map<String, String> SETTINGS =
      Map.of(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:ANONYMOUS",
          "group.initial.rebalance.delay.ms", "0",
          "log.cleaner.backoff.ms", "300");

  private final Repository repository = Repository.find();
  private final Path folder =
      repository.root().resolve("lab/interop/target/brokers/KafkaExportTest");

  @Test
  void clientsFindEverythingAgain() throws Exception {
    BrokerProcessExtension.deleteRecursively(folder);
    String store = "file:" + Files.createDirectories(folder.resolve("store"));
    Map<String, String> settings = new TreeMap<>(SETTINGS);
    settings.putAll(
        Map.of(
            "remote.storage.url",
            store,
            "backup.interval.ms",
            "500",
            "offsets.topic.num.partitions",
            "2",
            "transaction.state.log.num.partitions",
            "2",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "broker.session.timeout.ms",
            "20000"));
    backUp(settings);
    settings.put("log.dirs", folder + "/disks-{id}/a," + folder + "/disks-{id}/b");
    try (TestCluster cluster =
        TestCluster.of(BrokerKind.MILLRACE_FSYNC).settings(settings).create(folder)) {
      cluster.start();
      NodeAddress address = cluster.node(1).address();
      Shell shell = new Shell(folder, address.bootstrap());
      shell.run("millrace restore --from " + store).good();
      KafkaClients clients = new KafkaClients(address.bootstrap());
      fill(clients);
      try (var open =
          clients.producer("transactional.id", "open", "transaction.timeout.ms", 900_000)) {
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>("transfers", "open", "before")).get();
        Map<String, Object> before = seenBy(clients);
        send(clients, "last", 0, 5);
        for (NodeProcess node : cluster.nodes()) {
          node.kill();
        }
        export(shell);
        try (NodeProcess kafka = kafka(repository, "4.4", address)) {
          kafka.start();
          assertThat(seenBy(clients)).containsExactlyEntriesOf(before);
          open.send(new ProducerRecord<>("transfers", "open", "after")).get();
          open.commitTransaction();
          goOn(clients, "consumer", 2);
          try (ShareWire member = new ShareQueue(clients, "jobs", "jobs").join()) {
            assertThat(member.fetch()).matches("1x[23]");
          }
          kafka.stop();
        }
        NodeAddress other = NodeAddress.free(1).getFirst();
        try (NodeProcess kafka = kafka(repository.withOldKafka(), "3.9", other)) {
          kafka.start();
          KafkaClients old = new KafkaClients(other.bootstrap());
          assertThat(seenBy(old)).containsExactlyEntriesOf(before);
          goOn(old, "classic", 0);
          kafka.stop();
        }
      }
    }
    BrokerProcessExtension.deleteRecursively(folder);
  }

  private void backUp(Map<String, String> settings) throws Exception {
    try (NodeProcess lost =
        BrokerKind.MILLRACE_FSYNC.create(repository, folder.resolve("lost"), settings)) {
      lost.start();
      KafkaClients clients = new KafkaClients(lost.bootstrap());
      clients.createTopic("restored", 1, "cleanup.policy", "compact");
      clients.createTopic("cold", 1);
      send(clients, "restored", 0, 10);
      send(clients, "cold", 0, 10);
      long startMs = System.currentTimeMillis();
      KafkaClients.await(
          () -> {
            long passedMs = System.currentTimeMillis() - startMs;
            long ageMs = backupStatus(lost).restorableAgeMs();
            return ageMs >= 0 && ageMs < passedMs;
          });
      lost.stop();
    }
  }

  private static DescribeArchiveResponse backupStatus(NodeProcess node) throws IOException {
    try (Client client = Client.connect(node.bootstrap())) {
      return new ClusterOperations(Machinery.of(client))
          .backup()
          .describe(Duration.ofMinutes(1))
          .orElseThrow();
    }
  }

  private static void export(Shell shell) throws Exception {
    String list = "find disks-1 -printf '%p %T@\\n' -type f -exec cksum {} ';'";
    String files = shell.run(list).good();
    String command = "millrace export --from disks-1/a disks-1/b --local-only";
    assertThat(shell.run(command + " --to 4.4").good())
        .contains("offsets 0 to 9 of cold-0", "deleted topic 'deleted'", "Transactions are open")
        .doesNotContain("metadata of the kind");
    shell.run(command + " --to 3.9 --kafka-version 3.9").good();
    assertThat(shell.run(list).good()).isEqualTo(files);
  }

  /// Kafka with the exported `server.properties`, on other ports and with ACLs.
  private NodeProcess kafka(Repository peer, String name, NodeAddress address) {
    Path data = folder.resolve(name);
    List<String> command =
        new ArrayList<>(
            Repository.javaCommand(
                peer.kafkaClassPath(),
                List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"),
                "kafka.Kafka"));
    command.add(data.resolve("server.properties").toString());
    Map<String, String> settings = new TreeMap<>(SETTINGS);
    settings.put("listeners", address.listeners());
    settings.put("advertised.listeners", "PLAINTEXT://" + address.bootstrap());
    settings.put("controller.quorum.voters", NodeAddress.voters(List.of(address)));
    settings.forEach((key, value) -> command.addAll(List.of("--override", key + "=" + value)));
    var program =
        new NodeProgram(
            data, List.of(), command, Map.of(), line -> line.contains("Kafka Server started"));
    return new NodeProcess(address, program, folder, new NodeLog(folder.resolve(name + ".log")));
  }

  private static void fill(KafkaClients clients) throws Exception {
    try (Admin admin = clients.admin()) {
      Map<Integer, List<Integer>> led = Map.of(0, List.of(1, 2, 3));
      Map<Integer, List<Integer>> followed = Map.of(0, List.of(2, 3, 1));
      admin
          .createTopics(
              List.of(
                  new NewTopic("plain", led).configs(Map.of("segment.bytes", "1048576")),
                  new NewTopic("compacted", led)
                      .configs(
                          Map.of(
                              "cleanup.policy",
                              "compact",
                              "segment.ms",
                              "200",
                              "min.cleanable.dirty.ratio",
                              "0.01")),
                  new NewTopic("transfers", followed),
                  new NewTopic("last", followed),
                  new NewTopic("deleted", led)))
          .all()
          .get();
      var everywhere = Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)));
      admin
          .alterPartitionReassignments(
              Map.of(RESTORED, everywhere, new TopicPartition("cold", 0), everywhere))
          .all()
          .get();
      KafkaClients.await(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
      send(clients, "plain", 0, 3_000);
      admin
          .deleteRecords(Map.of(new TopicPartition("plain", 0), RecordsToDelete.beforeOffset(17)))
          .all()
          .get();
      send(clients, "restored", 10, 20);
      send(clients, "cold", 10, 20);
      clients.commit("classic", "deleted", 0);
      admin.deleteTopics(List.of("deleted")).all().get();
      transact(clients, "closed");
      addUser(admin);
      fillGroups(clients, admin);
    }
    KafkaClients.await(
        () -> {
          send(clients, "compacted", 0, 1);
          return clients.readAll("compacted").getFirst().offset() > 0;
        });
  }

  private static void addUser(Admin admin) throws Exception {
    var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion("ann", credential, "secret")))
        .all()
        .get();
    var plain = new ResourcePattern(ResourceType.TOPIC, "plain", PatternType.LITERAL);
    var read = new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW);
    admin.createAcls(List.of(new AclBinding(plain, read))).all().get();
    var ann = new ClientQuotaEntity(Map.of("user", "ann"));
    var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 5000.0);
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(ann, Set.of(rate)))).all().get();
  }

  /// Kafka has to replay the records of every kind of group, also of converted and deleted ones.
  private static void fillGroups(KafkaClients clients, Admin admin) throws Exception {
    consume(clients, "classic", "classic");
    consume(clients, "consumer", "consumer");
    for (String protocol : List.of("classic", "consumer", "classic")) {
      consume(clients, "mixed", protocol);
      send(clients, "restored", 20, 21);
    }
    consume(clients, "gone", "consumer");
    admin.deleteConsumerGroups(List.of("gone")).all().get();
    OffsetAndMetadata committed =
        requireNonNull(
            admin
                .listConsumerGroupOffsets("classic")
                .partitionsToOffsetAndMetadata()
                .get()
                .get(RESTORED));
    assertThat(committed.offset()).isGreaterThan(1_000_000_000);
    assertThat(committed.leaderEpoch().orElseThrow()).isGreaterThanOrEqualTo(10_000);

    StreamsBuilder topology = new StreamsBuilder();
    topology.stream("transfers", Consumed.with(Serdes.String(), Serdes.String()))
        .foreach((_, _) -> {});
    var config =
        new StreamsConfig(
            Map.of(
                "bootstrap.servers",
                clients.bootstrap(),
                "application.id",
                "streams",
                "group.protocol",
                "streams",
                "processing.guarantee",
                "exactly_once_v2"));
    try (KafkaStreams streams = new KafkaStreams(topology.build(), config)) {
      streams.start();
      KafkaClients.await(() -> clients.hasCommitted("streams"));
    }

    ShareQueue queue = ShareQueue.create(clients, "jobs");
    queue.produce(1, 3);
    try (var member = queue.consumer()) {
      KafkaClients.await(
          () -> {
            var records = member.poll(Duration.ofMillis(100));
            records.forEach(
                each ->
                    member.acknowledge(
                        each,
                        each.offset() == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
            return !records.isEmpty();
          });
      member.commitSync();
    }
  }

  private static void send(KafkaClients clients, String topic, int from, int to) throws Exception {
    try (var producer = clients.producer()) {
      for (var sent :
          IntStream.range(from, to)
              .mapToObj(i -> producer.send(new ProducerRecord<>(topic, "k" + i, "v".repeat(1_000))))
              .toList()) {
        sent.get();
      }
    }
  }

  /// Commits two transactions and aborts two.
  private static void transact(KafkaClients clients, String id) throws Exception {
    try (var producer = clients.producer("transactional.id", id)) {
      producer.initTransactions();
      for (int round = 0; round < 4; round++) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("transfers", id, "v" + round)).get();
        producer.send(new ProducerRecord<>("compacted", id, "v" + round)).get();
        if (round % 2 == 0) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
  }

  /// Reads to the end in a group, commits, and returns the first key.
  private static String consume(KafkaClients clients, String group, String protocol)
      throws Exception {
    try (var consumer =
        clients.consumer(
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false")) {
      consumer.subscribe(List.of("restored"));
      List<String> keys = new ArrayList<>();
      KafkaClients.await(
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            return !keys.isEmpty();
          });
      KafkaClients.readToEnd(consumer, List.of(RESTORED));
      consumer.commitSync();
      return keys.getFirst();
    }
  }

  /// @param ofOpen the number of committed records from the transaction that was open
  private static void goOn(KafkaClients clients, String protocol, int ofOpen) throws Exception {
    assertThat(clients.readAll("last")).hasSize(5);
    send(clients, "restored", 21, 30);
    assertThat(consume(clients, "classic", "classic")).isEqualTo("k20");
    assertThat(consume(clients, "consumer", protocol)).isEqualTo("k20");
    transact(clients, "open");
    transact(clients, "new");
    KafkaClients.await(
        () ->
            clients.readAll("transfers", "isolation.level", "read_committed").size() == 6 + ofOpen);
    clients.createTopic("new", 1);
    send(clients, "new", 0, 1);
  }

  private static Map<String, Object> seenBy(KafkaClients clients) throws Exception {
    Map<String, Object> seen = new TreeMap<>();
    try (Admin admin = clients.admin();
        var consumer = clients.consumer()) {
      for (String topic : TOPICS) {
        seen.put("end of " + topic, consumer.endOffsets(KafkaClients.partitions(topic, 1)));
        seen.put("records of " + topic, records(clients, topic, "read_committed"));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        seen.put(
            "settings of " + topic,
            requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource))
                .entries()
                .stream()
                .filter(entry -> entry.source().name().equals("DYNAMIC_TOPIC_CONFIG"))
                .map(entry -> entry.name() + "=" + entry.value())
                .sorted()
                .toList());
      }
      seen.put("uncommitted", records(clients, "transfers", "read_uncommitted"));
      admin
          .listTopics()
          .listings()
          .get()
          .forEach(topic -> seen.put("id of " + topic.name(), topic.topicId()));
      for (String group : GROUPS) {
        seen.put(
            "group " + group,
            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
      }
      seen.put("cluster", admin.describeCluster().clusterId().get());
      seen.put("ACLs", Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
      seen.put("quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
      seen.put("users", admin.describeUserScramCredentials().all().get());
    }
    return seen;
  }

  /// Without the records that are only in the store, or that compaction may remove at any time.
  private static Map<String, String> records(KafkaClients clients, String topic, String isolation) {
    boolean isCompacted = topic.equals("compacted") || topic.equals("restored");
    Map<String, String> records = new TreeMap<>();
    for (var each : clients.readAll(topic, "isolation.level", isolation)) {
      if (!topic.equals("cold") || each.offset() >= 10) {
        String text =
            "%d %s %d %s=%x"
                .formatted(
                    each.offset(),
                    each.leaderEpoch(),
                    each.timestamp(),
                    each.key(),
                    each.value().hashCode());
        records.put(isCompacted ? each.key() : text, text);
      }
    }
    return records;
  }
}
