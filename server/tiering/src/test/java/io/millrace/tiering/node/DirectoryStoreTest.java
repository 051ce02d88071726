package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.BackupOperations;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RestoreClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A single broker with a store in a real directory, for what the simulated cluster lacks: a node
/// without a quorum, and authentication.
@Timeout(300)
final class DirectoryStoreTest {
  @TempDir Path directory;

  @Test
  void theDefaultStoreSurvivesARestartAndIsNoPartition() throws Exception {
    String settings =
        """
        remote.log.storage.system.enable=true
        remote.log.manager.task.interval.ms=50
        """;
    try (InProcessBroker broker = InProcessBroker.startWith(directory, settings);
        Client client = Client.connect(broker.endpoint().toString())) {
      client.admin().topics().create(new NewTopic("cold", 1, 1, StoreCluster.TIERED));
      StoreCluster.values(0, 20).forEach(value -> client.topic("cold").send("k", value));
      while (broker.partition("cold", 0).log().logStartOffset() == 0) {
        Thread.sleep(10);
      }
    }

    try (InProcessBroker broker = InProcessBroker.startWith(directory, settings)) {
      assertThat(broker.partition("cold", 0).log().logStartOffset()).isPositive();
      assertThat(read(broker, "cold")).isEqualTo(StoreCluster.values(0, 20));
      assertThat(broker.led()).extracting(each -> each.name().topic()).containsExactly("cold");
    }
    try (Stream<Path> entries = Files.list(directory)) {
      assertThat(entries.map(each -> String.valueOf(each.getFileName())))
          .as("neither renamed nor set aside")
          .filteredOn(name -> name.contains("remote_storage"))
          .containsExactly("remote_storage");
    }
  }

  private static List<String> read(InProcessBroker broker, String topic) {
    List<String> values = new ArrayList<>();
    try (Client client = Client.connect(broker.endpoint().toString());
        var records = client.topic(topic).read().untilEnd()) {
      records.forEach(each -> values.add(String.valueOf(each.value())));
    }
    return values;
  }

  /// The anonymous user administers the broker.
  private InProcessBroker startSecured(String name) throws Exception {
    return InProcessBroker.startWith(
        directory.resolve(name),
        """
        listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0
        sasl.enabled.mechanisms=SCRAM-SHA-512
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        http.listeners=http://127.0.0.1:0
        backup.interval.ms=100
        remote.storage.url=%s
        """
            .formatted(store()));
  }

  private String store() {
    return "file:" + directory.resolve("store");
  }

  private static BackupOperations backup(Client client) {
    return new ClusterOperations(Machinery.of(client)).backup();
  }

  private static Client alice(InProcessBroker broker, String password) {
    return Client.connect(
        ClientSettings.of(broker.endpoints().getLast().toString()).login("alice", password));
  }

  private static void limitAlice(InProcessBroker broker) throws IOException {
    var entry =
        AlterClientQuotasRequest.EntryData.builder()
            .entity(
                List.of(
                    AlterClientQuotasRequest.EntityData.builder()
                        .entityType("user")
                        .entityName("alice")
                        .build()))
            .ops(
                List.of(
                    AlterClientQuotasRequest.OpData.builder()
                        .key("producer_byte_rate")
                        .value(10_000)
                        .build()))
            .build();
    try (BrokerClient client = broker.connect()) {
      BrokerClient.check(
          client
              .call(
                  AlterClientQuotasResponse.class,
                  ApiKey.ALTER_CLIENT_QUOTAS,
                  1,
                  AlterClientQuotasRequest.builder().entries(List.of(entry)).build())
              .entries()
              .getFirst()
              .errorCode());
    }
  }

  @Test
  void usersAclsAndQuotasAreInForceAfterARestore() throws Exception {
    try (InProcessBroker broker = startSecured("old");
        Client root = Client.connect(broker.endpoint().toString())) {
      root.admin().users().set("alice", "pass");
      root.admin()
          .accessRules()
          .add(
              List.of(
                  new AccessRule(
                      "User:alice",
                      AccessRule.Operation.WRITE,
                      AccessRule.Resource.TOPIC,
                      "open",
                      false,
                      "*",
                      true)));
      limitAlice(broker);
      for (String topic : List.of("open", "closed")) {
        root.admin().topics().create(new NewTopic(topic, 1, 1, Map.of()));
      }
      long changedMs = broker.host().clock().wallMs();
      while (restorableMs(broker, root) <= changedMs) {
        Thread.sleep(20);
      }
    }

    try (InProcessBroker broker = startSecured("new");
        Client root = Client.connect(broker.endpoint().toString())) {
      var _ = backup(root).restore(RestoreClusterRequest.builder().url(store()).build());

      assertThatThrownBy(
              () -> {
                try (Client impostor = alice(broker, "wrong")) {
                  impostor.topic("open").send("k", "v");
                }
              })
          .hasMessageContaining("password");
      try (Client alice = alice(broker, "pass")) {
        assertThatThrownBy(() -> alice.topic("closed").send("k", "v"))
            .hasFieldOrPropertyWithValue("code", ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        alice.topic("open").send("k", "x".repeat(500_000));
      }
      assertThat(
              MetricsPage.of(broker)
                  .value("millrace_quota_throttled_total{quota=\"producer_byte_rate\"}"))
          .isPositive();
    }
  }

  /// Errs on the early side: the clock is read before the broker computes the age.
  private static long restorableMs(InProcessBroker broker, Client client) throws IOException {
    long nowMs = broker.host().clock().wallMs();
    long ageMs = backup(client).describe(Duration.ofMinutes(1)).orElseThrow().restorableAgeMs();
    return ageMs < 0 ? -1 : nowMs - ageMs;
  }
}
