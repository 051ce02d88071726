package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.WireClient;
import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.config.BrokerConfig;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.Listeners;
import io.millrace.listeners.SecureNet;
import io.millrace.nodes.FreePorts;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Key stores and trust stores that are changed while nodes run: which changes are rejected, and
/// which stores a restart uses.
@Timeout(300)
final class StoreChangesTest {
  private static final String FILE = "listener-stores.properties";
  private static final String PROVIDER =
      "org.apache.kafka.common.config.provider.FileConfigProvider";

  @TempDir Path directory;
  private final Map<Integer, InProcessBroker> running = new TreeMap<>();
  private final Map<Integer, String> settings = new TreeMap<>();

  @AfterEach
  void stop() throws IOException {
    for (InProcessBroker broker : running.values()) {
      broker.close();
    }
    running.clear();
  }

  private static String key(String name) {
    return InProcessBroker.KEYS.resolve(name).toString();
  }

  /// Voters whose listeners are, in order, ADMIN, CLIENT and INTERNAL.
  private void configure(int count, String more) {
    List<Integer> ports = new ArrayList<>();
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      ports.add(FreePorts.next());
      voters.add(id + "@127.0.0.1:" + ports.getLast());
    }
    for (int id = 1; id <= count; id++) {
      settings.put(
          id,
          """
          node.id=%d
          controller.quorum.voters=%s
          listeners=ADMIN://127.0.0.1:0,CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:%d
          listener.security.protocol.map=ADMIN:PLAINTEXT,CLIENT:SASL_PLAINTEXT,INTERNAL:SSL,CONTROLLER:SASL_SSL
          inter.broker.listener.name=INTERNAL
          controlled.shutdown.enable=false
          ssl.keystore.location=KEYS/server.pem
          ssl.truststore.location=KEYS/ca.pem
          ssl.client.auth=required
          sasl.enabled.mechanisms=PLAIN
          sasl.jaas.config=~plain.PlainLoginModule required username=node password=secret;
          listener.name.client.plain.sasl.jaas.config=~plain.PlainLoginModule required user_node=public;
          authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
          super.users=User:ANONYMOUS;User:CN=localhost
          """
                  .formatted(id, String.join(",", voters), ports.get(id - 1))
              + more);
    }
  }

  private void start(int... ids) throws Exception {
    Map<Integer, FutureTask<InProcessBroker>> starts = new TreeMap<>();
    for (int id : ids) {
      String lines = settings.getOrDefault(id, "");
      FutureTask<InProcessBroker> start =
          new FutureTask<>(() -> InProcessBroker.startWith(directory.resolve("n" + id), lines));
      starts.put(id, start);
      Thread.ofPlatform().daemon().start(start);
    }
    for (var each : starts.entrySet()) {
      running.put(each.getKey(), each.getValue().get());
    }
  }

  private InProcessBroker node(int id) {
    return Objects.requireNonNull(running.get(id));
  }

  private Admin admin(int id) {
    return Admin.create(Map.of("bootstrap.servers", node(id).endpoint().toString()));
  }

  private void alter(int id, String... namesAndValues) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    InProcessBroker.settings(namesAndValues)
        .forEach(
            (name, value) ->
                changes.add(
                    new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    try (Admin admin = admin(id)) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.BROKER, "" + id), changes))
          .all()
          .get();
    }
  }

  /// Returns when all nodes have the file in use, which their copy of the settings shows.
  private void rotate(String store, String file) throws Exception {
    for (int id : running.keySet()) {
      String name = ".ssl." + store + ".location";
      alter(id, "listener.name.internal" + name, file, "listener.name.controller" + name, file);
      awaitKept(id, file);
    }
  }

  private Path awaitKept(int id, String text) throws Exception {
    Path kept = directory.resolve("n" + id).resolve(FILE);
    while (!Files.exists(kept) || !Files.readString(kept).contains(text)) {
      Thread.sleep(10);
    }
    return kept;
  }

  @Test
  @Tag("slow")
  void nodesRestartWithTheStoresOfANewAuthority() throws Exception {
    configure(2, "");
    start(1, 2);
    Path both = directory.resolve("both.pem");
    Files.writeString(
        both,
        Files.readString(Path.of(key("ca.pem"))) + Files.readString(Path.of(key("second-ca.pem"))));
    rotate("truststore", both.toString());
    assertThatThrownBy(
            () -> alter(1, "listener.name.internal.ssl.keystore.location", key("server-only.pem")))
        .hasMessageContaining("lacks clientAuth");
    assertThatThrownBy(
            () -> alter(1, "listener.name.controller.ssl.keystore.location", key("expired.pem")))
        .hasMessageContaining("expired at")
        .hasMessageNotContaining("authority");
    rotate("keystore", key("second.pem"));
    rotate("truststore", key("second-ca.pem"));
    Files.delete(both);

    node(2).close();
    running.remove(2);
    start(2);
    try (Admin admin = admin(2)) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 2))).all().get();
    }
    assertThat(Files.getPosixFilePermissions(awaitKept(2, "second.pem")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertForwardingLendsNoRights(1);
    assertForwardingLendsNoRights(2);
  }

  /// One of the two nodes would forward the request as `node`.
  private void assertForwardingLendsNoRights(int id) throws IOException {
    try (WireClient client = new WireClient(node(id).host(), node(id).endpoints().get(1))) {
      client.authenticate("node", "public");
      var response =
          client.call(
              CreateTopicsResponse.class,
              ApiKey.CREATE_TOPICS,
              7,
              ValidRequests.sample(ApiKey.CREATE_TOPICS, 7, "t", Uuid.ZERO));
      assertThat(response.topics().getFirst().errorCode())
          .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "server-only.pem, second-ca.pem, lacks clientAuth",
    "expired.pem, ca.pem, expired at",
    "elsewhere.pem, ca.pem, has to name that host"
  })
  void aNodeThatOthersWouldRefuseDoesNotStart(String own, String trusted, String reason)
      throws Exception {
    configure(
        2,
        "ssl.keystore.location=KEYS/%s\nssl.truststore.location=KEYS/%s".formatted(own, trusted));
    assertThatThrownBy(() -> start(1)).hasMessageContaining(reason);
  }

  @Test
  @Tag("slow")
  void brokenStoresStopTheStartUntilTheirCopyIsDeleted() throws Exception {
    configure(1, "");
    start(1);
    Path moved = Files.copy(Path.of(key("renewed.pem")), directory.resolve("moved.pem"));
    rotate("keystore", moved.toString());
    stop();
    Files.delete(moved);
    Path kept = awaitKept(1, "moved.pem");
    assertThatThrownBy(() -> start(1))
        .hasMessageContaining("there is no file " + moved)
        .hasMessageContaining("delete " + kept);
    Files.writeString(kept, "listener.na");
    assertThatThrownBy(() -> start(1)).hasMessageContaining(kept + " is damaged");
    Files.delete(kept);
    start(1);
    rotate("keystore", key("renewed.pem"));
  }

  @Test
  @Tag("slow")
  void placeholdersAreReplacedByTheProvidersOfTheNode() throws Exception {
    Path allowed = Files.createDirectory(directory.resolve("allowed"));
    Path secrets = Files.writeString(allowed.resolve("secrets"), "pw=secret\nother=hush\n");
    Path outside = Files.copy(secrets, directory.resolve("outside"));
    configure(
        1,
        "config.providers=file\nconfig.providers.file.class=%s\nconfig.providers.file.param.allowed.paths=%s"
            .formatted(PROVIDER, allowed));
    start(1);
    String location = "listener.name.internal.ssl.keystore.location";
    String password = "listener.name.internal.ssl.keystore.password";
    String store = key("server.p12");
    String other = "${file:" + secrets + ":other}";
    for (String[] refused :
        new String[][] {
          {password, other, "password was incorrect"},
          {password, "${file:" + outside + ":pw}", "outside of allowed.paths"},
          {password, "${env:HOME}", "config.providers.env.class in server.properties"},
          {location, other, "write the value itself"},
          {"max.connections.per.ip.overrides", other, "write the value itself"},
          {"config.providers", "file,env", "server.properties only"},
          {"config.providers.file.param.allowed.paths", "/", "server.properties only"}
        }) {
      assertThatThrownBy(() -> alter(1, location, store, refused[0], refused[1]))
          .hasMessageContaining(refused[2])
          .hasMessageNotContaining("hush");
    }
    String placeholder = "${file:" + secrets + ":pw}";
    alter(
        1,
        "config.providers",
        "file",
        "config.providers.file.class",
        PROVIDER,
        location,
        store,
        password,
        placeholder);
    assertThat(awaitKept(1, placeholder)).content().doesNotContain("=secret");
    stop();
    start(1);
  }

  /// A voter begins with the metadata that it knows to be committed, which may be older.
  @Test
  void olderMetadataDoNotBringBackOlderStores() throws IOException {
    Host host = new JdkHost((_, _) -> {});
    BrokerConfig config =
        InProcessBroker.config(
            "127.0.0.1",
            0,
            directory,
            InProcessBroker.settings(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                "ssl.keystore.location",
                key("server.pem")));
    var set = new TreeMap<>(Map.of("listener.name.ssl.ssl.keystore.location", key("expired.pem")));
    try (Listeners first = new Listeners(new SecureNet(host, config), config)) {
      first.stores().follow(50, set, false);
    }
    SecureNet net = new SecureNet(host, config);
    net.load();
    try (Listeners second = new Listeners(net, config)) {
      Tls tls = second.clients().getLast().tls().orElseThrow();
      second.stores().ignoreMetadataWhile(() -> true);
      second.stores().follow(60, new TreeMap<>(), false);
      second.stores().ignoreMetadataWhile(() -> false);
      second.stores().follow(40, new TreeMap<>(), false);
      assertThat(tls.expiry().orElseThrow()).asString().startsWith("2021-");
      second.stores().follow(40, new TreeMap<>(), true);
      assertThat(tls.expiry().orElseThrow()).asString().startsWith("21");
    }
  }
}
