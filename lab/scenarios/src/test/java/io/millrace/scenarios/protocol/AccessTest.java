package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Net;
import io.millrace.ops.cluster.BackupOperations;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// ACLs. Clients on PLAINTEXT are ANONYMOUS and start with no permissions; the administrator
/// connects to SASL_PLAINTEXT.
@Timeout(300)
@Tag("slow")
final class AccessTest {
  private static final String SECRET = "mystery";

  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    broker =
        InProcessBroker.start(
            directory,
            "listeners",
            "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms",
            "SCRAM-SHA-512",
            "access.audit.topic",
            "refusals",
            "http.listeners",
            "http://127.0.0.1:0",
            "initial.administrator",
            "root:root:secret",
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                broker.endpoints().getLast().toString(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                    + " username=\"root\" password=\"root:secret\";"));
    try (Client client = administrator()) {
      client.topic(SECRET).send("k", "v");
    }
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    broker.close();
  }

  private static Client administrator() {
    return Client.connect(
        ClientSettings.of(broker.endpoints().getLast().toString()).login("root", "root:secret"));
  }

  private static AclBinding rule(
      ResourceType type, String name, PatternType pattern, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
  }

  private static void allow(AclBinding... rules) throws Exception {
    admin.createAcls(List.of(rules)).all().get();
  }

  private static void forbidAll() throws Exception {
    admin
        .deleteAcls(
            List.of(
                new AclBindingFilter(
                    ResourcePatternFilter.ANY,
                    new AccessControlEntryFilter(
                        "User:ANONYMOUS", null, AclOperation.ANY, AclPermissionType.ANY))))
        .all()
        .get();
  }

  /// Sends every API in every version from a client without permissions: it learns neither the name
  /// nor the id of a topic, and changes nothing.
  @Test
  void whoeverHasNoRightsLearnsNothing() throws Exception {
    forbidAll();
    // Otherwise the APIs for metrics are not announced.
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "wanted"),
                List.of(
                    new AlterConfigOp(
                        new ConfigEntry("interval.ms", "1000"), AlterConfigOp.OpType.SET))))
        .all()
        .get();
    Uuid id = Uuid.ZERO;
    try (Client client = administrator()) {
      id = client.describe(SECRET).id();
    }
    String hidden = id.toString();
    List<String> leaks = new ArrayList<>();
    ApiVersionsResponse announcement;
    try (BrokerClient client = broker.connect()) {
      announcement =
          client.call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 5, Requests.apiVersions());
    }
    for (ValidRequests.Sample sample : ValidRequests.announced(announcement, SECRET, id)) {
      try (BrokerClient client = broker.connect()) {
        ApiMessage answer =
            client.call(ApiMessage.class, sample.api(), sample.version(), sample.request());
        String text = answer.toString();
        boolean isAsked = sample.request().toString().contains(hidden);
        boolean saysNo = text.matches("(?s).*rrorCode=(29|30|31|53|61|62|64|65)\\b.*");
        boolean isOpen =
            switch (sample.api()) {
              // The samples request no changes.
              case DELETE_TOPICS,
                  WRITE_TXN_MARKERS,
                  ALTER_CLIENT_QUOTAS,
                  ALTER_USER_SCRAM_CREDENTIALS ->
                  text.endsWith("=[])");
              // The sample lists subjects, and two bytes are the empty list.
              case SCHEMA_REGISTRY -> text.endsWith("body=2 bytes)");
              // These have nothing to hide, or return an empty list to unauthorized clients.
              case API_VERSIONS,
                  DESCRIBE_CLUSTER,
                  DESCRIBE_CALLER,
                  DESCRIBE_ACTIVITY,
                  DESCRIBE_MASK,
                  SASL_HANDSHAKE,
                  SASL_AUTHENTICATE,
                  DESCRIBE_TABLES,
                  LIST_GROUPS,
                  LIST_DELETED_TOPICS,
                  LIST_TRANSACTIONS,
                  GET_TELEMETRY_SUBSCRIPTIONS,
                  PUSH_TELEMETRY,
                  DESCRIBE_LOG_DIRS ->
                  true;
              default -> sample.request().toString().equals(text);
            };
        if ((!isAsked && text.contains(hidden)) || !(saysNo || isOpen)) {
          leaks.add(sample.api() + " v" + sample.version() + ": " + text);
        }
      }
    }
    assertThat(leaks).isEmpty();
    try (Client client = administrator()) {
      assertThat(client.describe(SECRET).id()).isEqualTo(id);
    }
  }

  @Test
  void aDeletedTopicHasTheAclsOfItsName() throws Exception {
    forbidAll();
    try (Client root = administrator();
        Client guest = Client.connect(broker.endpoint().toString())) {
      root.topic("gone").send("k", "v");
      root.admin().topics().delete("gone");
      var deleted = root.admin().topics().listDeleted().getLast();
      var topics = guest.admin().topics();
      assertThat(topics.listDeleted()).isEmpty();
      assertThatThrownBy(() -> topics.purge(deleted))
          .hasFieldOrPropertyWithValue("code", ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      List<AclBinding> needed =
          List.of(
              rule(ResourceType.TOPIC, "gone", PatternType.LITERAL, AclOperation.DELETE),
              rule(ResourceType.TOPIC, "gone", PatternType.LITERAL, AclOperation.READ),
              rule(ResourceType.TOPIC, "mine", PatternType.LITERAL, AclOperation.CREATE));
      for (AclBinding missing : needed) {
        forbidAll();
        allow(needed.stream().filter(each -> !each.equals(missing)).toArray(AclBinding[]::new));
        assertThatThrownBy(() -> topics.undelete(deleted, "mine"))
            .hasFieldOrPropertyWithValue("code", ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      }
      allow(needed.toArray(AclBinding[]::new));
      topics.undelete("gone", "mine");
      assertThat(root.describe("mine").id()).matches(deleted.id()::hasSameOrigin);
    }
  }

  @Test
  void theBackupNeedsDescribeAndARestoreNeedsAlter() throws Exception {
    forbidAll();
    RestoreClusterRequest request =
        RestoreClusterRequest.builder().url("file:" + directory.resolve("no-backup")).build();
    String denied = "(?i).*cluster.authorization.failed.*";
    try (Client guest = Client.connect(anonymous())) {
      BackupOperations backup = new ClusterOperations(Machinery.of(guest)).backup();
      assertThatThrownBy(() -> backup.describe(Duration.ofMinutes(1))).hasMessageMatching(denied);

      allow(
          rule(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, AclOperation.DESCRIBE));
      assertThat(backup.describe(Duration.ofMinutes(1))).isEmpty();
      assertThatThrownBy(() -> backup.restore(request)).hasMessageMatching(denied);
      assertThatThrownBy(() -> backup.skipLost(List.of(), false)).hasMessageMatching(denied);

      allow(rule(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, AclOperation.ALTER));
      assertThatThrownBy(() -> backup.restore(request)).hasMessageContaining("remote.storage.url");
      assertThat(backup.skipLost(List.of(), false)).isEmpty();
    }
  }

  /// Every fetch tells a consumer of several topics which of them it is denied.
  @Test
  void whatMayNotBeReadIsRefusedEachTime() throws Exception {
    forbidAll();
    try (Client client = administrator()) {
      client.topic("public").send("k", "v");
    }
    allow(rule(ResourceType.TOPIC, "public", PatternType.LITERAL, AclOperation.READ));
    try (BrokerClient client = broker.connect()) {
      FetchRequest both = fetch("public", SECRET).sessionEpoch(0).build();
      for (int i = 0; i < 2; i++) {
        FetchResponse response = client.fetch(BrokerClient.FETCH_BY_NAME, both);
        assertThat(response.sessionId()).isZero();
        assertThat(response.responses()).hasSize(2);
        FetchResponse.PartitionData refused =
            response.responses().getLast().partitions().getFirst();
        assertThat(BrokerClient.error(refused.errorCode()))
            .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(refused.records()).as("librdkafka cannot read null").isNotNull();
      }
      FetchRequest one = fetch("public").sessionEpoch(0).build();
      int session = client.fetch(BrokerClient.FETCH_BY_NAME, one).sessionId();
      assertThat(session).isNotZero();
      FetchRequest more = fetch(SECRET).sessionId(session).sessionEpoch(1).build();
      assertThat(BrokerClient.error(client.fetch(BrokerClient.FETCH_BY_NAME, more).errorCode()))
          .isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    }
  }

  private static FetchRequest.Builder fetch(String... topics) {
    return Requests.fetch(
        Stream.of(topics)
            .map(topic -> Requests.topic(topic, Uuid.ZERO, Requests.partition(0, 0)))
            .toArray(FetchRequest.FetchTopic[]::new));
  }

  @Test
  void refusalsAreWrittenToATopic() throws Exception {
    forbidAll();
    allow(rule(ResourceType.TOPIC, SECRET, PatternType.LITERAL, AclOperation.DESCRIBE));
    try (Client client = Client.connect(anonymous())) {
      assertThatThrownBy(() -> client.topic(SECRET).send("k", "v"))
          .isInstanceOf(ClientException.class);
    }
    try (Client client = administrator()) {
      List<String> found = new ArrayList<>();
      while (found.stream().noneMatch(line -> line.contains("\"name\":\"" + SECRET + "\""))) {
        Thread.sleep(100);
        found.clear();
        if (client.admin().topics().list().stream()
            .anyMatch(topic -> topic.name().equals("refusals"))) {
          try (var records = client.topic("refusals").read().untilEnd()) {
            records.forEach(record -> found.add(String.valueOf(record.value())));
          }
        }
      }
      assertThat(found)
          .anyMatch(
              line ->
                  line.contains("\"user\":\"User:ANONYMOUS\"")
                      && line.contains("\"reason\":\"no rule allows it\""));
    }
  }

  private static int metricsStatus(String... login) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + broker.web().getFirst() + "/metrics"));
    if (login.length > 0) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(login[0].getBytes(StandardCharsets.UTF_8)));
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).statusCode();
    }
  }

  /// The password contains a colon; only the first colon ends the user name.
  @Test
  void metricsAreForThoseWhoMayDescribeTheCluster() throws Exception {
    forbidAll();
    assertThat(metricsStatus()).isEqualTo(401);
    assertThat(metricsStatus("root:wrong")).isEqualTo(401);
    assertThat(metricsStatus("nobody:")).isEqualTo(401);
    assertThat(metricsStatus("root:root:secret")).isEqualTo(200);
    try (Client client = administrator()) {
      client.admin().users().set("reader", "pass");
    }
    assertThat(metricsStatus("reader:pass")).isEqualTo(403);
    allow(rule(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, AclOperation.DESCRIBE));
    assertThat(metricsStatus()).isEqualTo(200);
    assertThat(metricsStatus("reader:pass")).isEqualTo(403);
  }

  private static ClientSettings anonymous() {
    Net.Endpoint address = broker.endpoints().getFirst();
    return ClientSettings.of(address.toString()).requestTimeout(Duration.ofSeconds(5));
  }

  @Test
  void rulesAllowWhatTheyName() throws Exception {
    forbidAll();
    allow(rule(ResourceType.TOPIC, "open-", PatternType.PREFIXED, AclOperation.WRITE));
    allow(rule(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, AclOperation.CREATE));
    try (Client client = Client.connect(anonymous())) {
      client.topic("open-1").send("k", "v");
      assertThatThrownBy(() -> client.topic(SECRET).send("k", "v"))
          .isInstanceOf(ClientException.Refused.class);
    }
    allow(rule(ResourceType.TOPIC, "open-1", PatternType.LITERAL, AclOperation.READ));
    allow(rule(ResourceType.GROUP, "*", PatternType.LITERAL, AclOperation.READ));
    try (Client client = Client.connect(anonymous())) {
      int count = 0;
      for (var record : client.topic("open-1").read().untilEnd()) {
        assertThat(record.value()).isEqualTo("v");
        count++;
      }
      assertThat(count).isEqualTo(1);
    }
    assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
        .contains(rule(ResourceType.GROUP, "*", PatternType.LITERAL, AclOperation.READ))
        .hasSizeGreaterThan(6);
  }
}
