package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bucket.FaultyProxy;
import io.millrace.bucket.S3Server;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeArchiveResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with a real S3 server, used by Kafka's clients. The cluster is killed under load,
/// its disks are deleted, and it is restored.
@Timeout(600)
@Tag("interop")
final class ObjectStorageTest {
  private static final TopicPartition COLD = new TopicPartition("cold", 0);
  private static final int COLD_RECORDS = 3_000;
  private static final Pattern RESTORED = Pattern.compile("complete up to (\\S+)");

  /// When each number of the load was acknowledged.
  private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();

  private final AtomicBoolean isOver = new AtomicBoolean();

  @TempDir private Path folder;

  private TestCluster start(String name, String url) throws Exception {
    Map<String, String> settings =
        Map.of(
            "remote.storage.url", url,
            "backup.interval.ms", "500",
            "offsets.topic.num.partitions", "2",
            "transaction.state.log.num.partitions", "2");
    TestCluster cluster =
        TestCluster.of(BrokerProcessExtension.kind())
            .settings(settings)
            .environment(S3Server.environment())
            .create(folder.resolve(name));
    cluster.start();
    return cluster;
  }

  private Shell.Result millrace(TestCluster cluster, String arguments) throws Exception {
    String environment =
        S3Server.environment().entrySet().stream()
            .map(Object::toString)
            .collect(Collectors.joining(" "));
    return new Shell(folder, cluster.bootstrap())
        .run("export " + environment + "; millrace " + arguments);
  }

  @Test
  void aLostClusterComesBackFromItsBucket() throws Exception {
    try (S3Server server = S3Server.start(folder.resolve("s3"));
        FaultyProxy proxy = server.proxy()) {
      try (TestCluster old = start("old", server.url("logs", proxy));
          ExecutorService load = Executors.newCachedThreadPool()) {
        KafkaClients clients = new KafkaClients(old.bootstrap());
        try {
          prepare(old, clients);
          survivesAnOutage(old, clients, proxy);
          var _ = load.submit(() -> transact(clients));
          KafkaClients.await("the load runs", () -> acknowledged.size() >= 20);
          awaitBackup(old);
          for (NodeProcess node : old.nodes()) {
            node.kill();
          }
        } finally {
          isOver.set(true);
          load.shutdownNow();
        }
      }
      BrokerProcessExtension.deleteRecursively(folder.resolve("old"));
      try (TestCluster restored = start("new", server.url("logs"))) {
        String from = " --from '" + server.url("logs") + "'";
        assertThat(millrace(restored, "backup verify --data" + from).good())
            .contains("a restore would work");
        Matcher output = RESTORED.matcher(millrace(restored, "restore" + from).good());
        assertThat(output.find()).isTrue();
        check(restored, Instant.parse(output.group(1)));
      }
    }
  }

  private void prepare(TestCluster cluster, KafkaClients clients) throws Exception {
    try (Admin admin = clients.admin();
        var producer = clients.producer()) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("cold", 1, (short) 3)
                      .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1")),
                  new NewTopic("plain", 2, (short) 3),
                  new NewTopic("compacted", 1, (short) 3)
                      .configs(Map.of("cleanup.policy", "compact"))))
          .all()
          .get();
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "ann",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                      "secret")))
          .all()
          .get();
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      new ClientQuotaEntity(Map.of("user", "ann")),
                      List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
          .all()
          .get();
      for (int i = 0; i < COLD_RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>("cold", value(i)));
      }
      producer.flush();
      KafkaClients.await(
          "the records are cold", () -> offset(admin, OffsetSpec.earliestLocal()) == COLD_RECORDS);
      assertThat(offset(admin, OffsetSpec.earliest())).isZero();
      assertThat(offset(admin, OffsetSpec.latestTiered())).isEqualTo(COLD_RECORDS - 1);
      assertThat(offset(admin, OffsetSpec.earliestPendingUpload())).isEqualTo(COLD_RECORDS);
      assertThat(offset(admin, OffsetSpec.forTimestamp(1))).isZero();
      assertThat(offset(admin, OffsetSpec.maxTimestamp())).isBetween(0L, COLD_RECORDS - 1L);
    }
    clients.commit("readers", "cold", 1_234);
    Files.writeString(folder.resolve("order.avsc"), "{\"type\":\"string\"}");
    millrace(cluster, "schema add orders-value order.avsc").good();
  }

  private static String value(int number) {
    return "%-1000d".formatted(number);
  }

  private static long offset(Admin admin, OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(COLD, which)).partitionResult(COLD).get().offset();
  }

  private void survivesAnOutage(TestCluster cluster, KafkaClients clients, FaultyProxy proxy)
      throws Exception {
    proxy.throttle();
    try (Admin admin = clients.admin();
        var producer = clients.producer()) {
      producer.send(new ProducerRecord<>("cold", value(COLD_RECORDS))).get();
      KafkaClients.await("the outage is reported", () -> !status(cluster).problems().isEmpty());
      assertThat(millrace(cluster, "cluster status").good()).contains("PROBLEM: broker");
      assertThat(offset(admin, OffsetSpec.earliestLocal())).isEqualTo(COLD_RECORDS);
    }
    proxy.heal();
    assertThat(clients.readAll("cold")).hasSize(COLD_RECORDS + 1);
  }

  private static DescribeArchiveResponse status(TestCluster cluster) throws IOException {
    try (Client client = Client.connect(cluster.bootstrap())) {
      return new ClusterOperations(Machinery.of(client))
          .backup()
          .describe(Duration.ofMinutes(1))
          .orElseThrow();
    }
  }

  private static void awaitBackup(TestCluster cluster) throws Exception {
    long startMs = System.currentTimeMillis();
    KafkaClients.await(
        "the backup has caught up",
        () -> {
          long passedMs = System.currentTimeMillis() - startMs;
          long ageMs = status(cluster).restorableAgeMs();
          return ageMs >= 0 && ageMs < passedMs;
        });
  }

  /// Writes each number to three partitions in one transaction, and aborts every fifth.
  private void transact(KafkaClients clients) {
    var producer = clients.producer("transactional.id", "load");
    try {
      producer.initTransactions();
      for (int i = 0; !isOver.get(); i++) {
        String key = (i % 5 == 4 ? "aborted " : "") + i;
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>("plain", 0, key, "v"));
        var _ = producer.send(new ProducerRecord<>("plain", 1, key, "v"));
        var _ = producer.send(new ProducerRecord<>("compacted", key, "v"));
        producer.flush();
        if (key.startsWith("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          acknowledged.put(key, Instant.now());
        }
      }
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private void check(TestCluster cluster, Instant restored) throws Exception {
    KafkaClients clients = new KafkaClients(cluster.bootstrap());
    assertThat(clients.readAll("cold"))
        .extracting(ConsumerRecord::value)
        .isEqualTo(
            IntStream.rangeClosed(0, COLD_RECORDS).mapToObj(ObjectStorageTest::value).toList());
    Map<String, Integer> copies = new TreeMap<>();
    for (String topic : List.of("plain", "compacted")) {
      clients
          .readAll(topic, "isolation.level", "read_committed")
          .forEach(each -> copies.merge(each.key(), 1, Integer::sum));
    }
    assertThat(copies)
        .hasSizeGreaterThanOrEqualTo(20)
        .allSatisfy((key, count) -> assertThat(count).as(key).isEqualTo(3));
    assertThat(copies.keySet())
        .noneMatch(key -> key.startsWith("aborted"))
        .containsAll(
            acknowledged.keySet().stream()
                .filter(key -> acknowledged.getOrDefault(key, restored).isBefore(restored))
                .toList());
    assertThat(clients.committed("readers", "cold")).isEqualTo(1_234);
    assertThat(millrace(cluster, "schema get orders-value").good()).contains("string");
    try (Admin admin = clients.admin();
        var producer = clients.producer()) {
      assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("ann");
      assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get()).hasSize(1);
      assertThat(producer.send(new ProducerRecord<>("cold", "new")).get().offset())
          .isGreaterThan(1_000_000_000);
    }
  }
}
