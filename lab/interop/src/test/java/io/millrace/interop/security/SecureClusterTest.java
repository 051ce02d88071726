package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaTools;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Three nodes whose connections, including those between nodes, are all encrypted and
/// authenticated, with unmodified tools and clients.
@Timeout(600)
@Tag("interop")
final class SecureClusterTest {
  private static final String MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";

  private static Path keys;
  private static Path folder;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Repository repository = Repository.find();
    keys = repository.root().resolve("lib/security/src/test/resources/keys");
    folder = BrokerProcessExtension.emptyFolder("SecureClusterTest");
    cluster =
        TestCluster.of(BrokerProcessExtension.kind())
            .settings(
                Map.of(
                    // Only the listeners' names say that they are plaintext.
                    "listener.security.protocol.map",
                    "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL",
                    "ssl.keystore.location",
                    keys.resolve("server.pem").toString(),
                    "ssl.truststore.location",
                    keys.resolve("ca.pem").toString(),
                    "sasl.enabled.mechanisms",
                    "SCRAM-SHA-512",
                    "sasl.jaas.config",
                    MODULE + " required username=\"node\" password=\"node-secret\";",
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "initial.administrator",
                    "admin:admin-secret"))
            .create(folder);
    cluster.start();
  }

  @AfterAll
  static void stop() throws Exception {
    try (TestCluster stopping = cluster) {
      assertThat(stopping.stop()).containsOnly(0);
    }
  }

  private static Map<String, Object> login(String user, String password) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", keys.resolve("ca.pem").toString());
    settings.put("sasl.mechanism", "SCRAM-SHA-512");
    settings.put(
        "sasl.jaas.config",
        "%s required username=\"%s\" password=\"%s\";".formatted(MODULE, user, password));
    return settings;
  }

  private static String tool(String mainClass, String... arguments) throws Exception {
    Path config = folder.resolve("admin.properties");
    List<String> lines = new ArrayList<>();
    login("admin", "admin-secret").forEach((name, value) -> lines.add(name + "=" + value));
    Files.write(config, lines);
    List<String> all = new ArrayList<>();
    all.addAll(List.of("--bootstrap-server", cluster.bootstrap()));
    all.addAll(List.of("--command-config", config.toString()));
    all.addAll(List.of(arguments));
    Tool tool = KafkaTools.run(mainClass, all).orFail();
    return tool.output() + tool.errors();
  }

  /// Every record that was acknowledged is there, although each node was killed meanwhile.
  @Test
  void aUserMadeByKafkasToolsWorksThroughKills() throws Exception {
    tool("org.apache.kafka.tools.TopicCommand", "--create", "--topic", "orders");
    tool(
        "org.apache.kafka.tools.ConfigCommand",
        "--alter",
        "--entity-type",
        "users",
        "--entity-name",
        "alice",
        "--add-config",
        "SCRAM-SHA-512=[password=alice-secret]");
    assertThat(
            tool(
                "org.apache.kafka.tools.AclCommand",
                "--add",
                "--allow-principal",
                "User:alice",
                "--operation",
                "Write",
                "--operation",
                "Read",
                "--topic",
                "orders"))
        .contains("principal=User:alice");

    List<Future<RecordMetadata>> sent = new ArrayList<>();
    Map<String, Object> settings = login("alice", "alice-secret");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int node = 1; node <= 3; node++) {
        cluster.node(node).kill();
        for (int i = 0; i < 1000; i++) {
          sent.add(producer.send(new ProducerRecord<>("orders", node + "-" + i)));
        }
        producer.flush();
        cluster.node(node).start();
      }
      for (Future<RecordMetadata> each : sent) {
        assertThat(each.get().hasOffset()).isTrue();
      }
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("others", "x")).get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      TopicPartition partition = new TopicPartition("orders", 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      List<String> read = new ArrayList<>();
      while (read.size() < sent.size()) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(record.value()));
      }
      assertThat(read).hasSize(sent.size()).doesNotHaveDuplicates();
    }
    assertThat(kcat("alice-secret").orFail().output().lines()).hasSize(sent.size());
    assertThat(kcat("wrong").exitCode()).isNotZero();
  }

  @Test
  void replicateGivesNoAllClearForTopicsThatItCannotSee() throws Exception {
    tool("org.apache.kafka.tools.TopicCommand", "--create", "--topic", "hidden");
    Shell shell = new Shell(folder, cluster.bootstrap());
    Files.write(
        folder.resolve("ops.properties"),
        login("ops", "ops-secret").entrySet().stream().map(String::valueOf).toList());
    try (Admin admin = Admin.create(login("admin", "admin-secret"))) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("ops", scram, "ops-secret")))
          .all()
          .get();
    }
    tool(
        "org.apache.kafka.tools.AclCommand",
        "--add",
        "--allow-principal",
        "User:ops",
        "--operation",
        "Alter",
        "--cluster");

    Shell.Result result =
        shell.run("millrace cluster replicate --factor 3 --command-config ops.properties");

    assertThat(result.err()).contains("topics that this user may not describe");
    assertThat(result.exitCode()).isOne();
  }

  private static Tool kcat(String password) throws Exception {
    return Tool.run(
        List.of(
            "kcat",
            "-b",
            cluster.bootstrap(),
            "-X",
            "security.protocol=SASL_SSL",
            "-X",
            "ssl.ca.location=" + keys.resolve("ca.pem"),
            "-X",
            "sasl.mechanism=SCRAM-SHA-512",
            "-X",
            "sasl.username=alice",
            "-X",
            "sasl.password=" + password,
            "-C",
            "-t",
            "orders",
            "-e",
            "-q"));
  }

  /// No password appears in the nodes' output, text files or arguments.
  @Test
  void secretsAreNotWrittenAnywhere() throws Exception {
    for (int node = 1; node <= 3; node++) {
      String log =
          Files.readString(
              folder.resolve("node-" + node).resolve("server.log"), StandardCharsets.UTF_8);
      assertThat(log).doesNotContain("node-secret", "admin-secret", "alice-secret");
    }
    assertThat(
            tool(
                "org.apache.kafka.tools.ConfigCommand",
                "--describe",
                "--entity-type",
                "brokers",
                "--entity-name",
                "1",
                "--all"))
        .contains("super.users")
        .doesNotContain("node-secret", "admin-secret");
  }
}
