package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.error.ClientException;
import io.millrace.host.Net;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import io.millrace.security.tls.StoreSource;
import io.millrace.security.tls.TlsSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// TLS and authentication, with Kafka's clients and our own.
@Timeout(300)
@Tag("slow")
final class LoginTest {
  private static final String KEYS = "../../lib/security/src/test/resources/keys/";

  @TempDir static Path directory;
  private static InProcessBroker broker;

  /// The addresses are in the order of the listeners' names: SASL_PLAINTEXT, SASL_SSL, SSL.
  @BeforeAll
  static void start() throws Exception {
    broker =
        InProcessBroker.start(
            directory,
            "listeners",
            "SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0,SSL://127.0.0.1:0",
            "ssl.keystore.location",
            KEYS + "server.pem",
            "ssl.truststore.location",
            KEYS + "ca.pem",
            "listener.name.ssl.ssl.client.auth",
            "required",
            "sasl.enabled.mechanisms",
            "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
            "listener.name.sasl_plaintext.connections.max.reauth.ms",
            "1000",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\""
                + " password=\"admin-secret\";");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
  }

  private static String address(int listener) {
    return broker.endpoints().get(listener).toString();
  }

  private static Map<String, Object> login(String mechanism, String user, String password) {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    Map<String, Object> settings = new TreeMap<>();
    settings.put("sasl.mechanism", mechanism);
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
            .formatted(module, user, password));
    return settings;
  }

  private static Admin admin(int listener, String mechanism, String user, String password) {
    Map<String, Object> settings = login(mechanism, user, password);
    settings.put("bootstrap.servers", address(listener));
    settings.put("security.protocol", listener == 0 ? "SASL_PLAINTEXT" : "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", KEYS + "ca.pem");
    return Admin.create(settings);
  }

  private static void addUser(String user, ScramMechanism mechanism, String password)
      throws Exception {
    try (Admin admin = admin(1, "SCRAM-SHA-512", "admin", "admin-secret")) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      user, new ScramCredentialInfo(mechanism, 4096), password)))
          .all()
          .get();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
  void usersOfTheClusterLogIn(String mechanism) throws Exception {
    addUser("bob", ScramMechanism.SCRAM_SHA_256, "b,ob=\u00e4");
    for (int listener : List.of(0, 1)) {
      try (Admin admin = admin(listener, mechanism, "bob", "b,ob=\u00e4")) {
        assertThat(admin.describeCluster().nodes().get()).hasSize(1);
      }
      try (Admin admin = admin(listener, mechanism, "bob", "wrong")) {
        assertRefused(admin);
      }
      try (Admin admin = admin(listener, mechanism, "nobody", "b")) {
        assertRefused(admin);
      }
    }
  }

  /// As kafka-python before 2.1 and Sarama before 1.41 do.
  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
  void olderClientsLogInWithoutHeaders(String mechanism) throws Exception {
    addUser("e", ScramMechanism.SCRAM_SHA_512, "f");
    for (String password : List.of("f", "wrong")) {
      Credentials credentials =
          mechanism.equals("PLAIN")
              ? Credentials.plain("e", password)
              : Credentials.scram(Scram.SHA_512, "e", password);
      assertThat(isLetInWithoutHeaders(credentials)).isEqualTo(password.equals("f"));
    }
  }

  private static boolean isLetInWithoutHeaders(Credentials credentials) throws Exception {
    Net.Endpoint to = broker.endpoints().getFirst();
    try (Socket socket = new Socket(to.host(), to.port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      out.writeInt(12 + credentials.mechanism().length());
      out.write(new byte[] {0, 17, 0, 0, 0, 0, 0, 1, -1, -1}); // SaslHandshake, version 0
      out.writeUTF(credentials.mechanism());
      byte[] offer = in.readNBytes(in.readInt());
      assertThat(offer).startsWith(0, 0, 0, 1, 0, 0);
      ClientExchange exchange = credentials.begin("nonce");
      byte[] next = exchange.first();
      do {
        out.writeInt(next.length);
        out.write(next);
        next = exchange.next(in.readNBytes(in.readInt()));
      } while (!exchange.isDone());
      out.write(new byte[] {0, 0, 0, 10, 0, 16, 0, 0, 0, 0, 0, 2, -1, -1}); // ListGroups, version 0
      assertThat(in.readNBytes(in.readInt())).startsWith(0, 0, 0, 2, 0, 0);
      return true;
    } catch (EOFException _) {
      return false;
    }
  }

  private static void assertRefused(Admin admin) {
    assertThatThrownBy(() -> admin.describeCluster().nodes().get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(SaslAuthenticationException.class)
        .hasMessageContaining("wrong user name or password");
  }

  @Test
  void aUserThatWasRemovedIsRefused() throws Exception {
    addUser("carl", ScramMechanism.SCRAM_SHA_512, "c");
    try (Admin admin = admin(1, "SCRAM-SHA-512", "carl", "c")) {
      assertThat(admin.describeUserScramCredentials(List.of("carl")).all().get()).hasSize(1);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialDeletion("carl", ScramMechanism.SCRAM_SHA_512)))
          .all()
          .get();
    }
    try (Admin admin = admin(1, "SCRAM-SHA-512", "carl", "c")) {
      assertRefused(admin);
    }
  }

  @Test
  void aRequestChangesAUserOnlyOnce() throws Exception {
    var sha256 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    var sha512 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    try (Admin admin = admin(1, "SCRAM-SHA-512", "admin", "admin-secret")) {
      var results =
          admin
              .alterUserScramCredentials(
                  List.of(
                      new UserScramCredentialUpsertion("twice", sha256, "p"),
                      new UserScramCredentialUpsertion("twice", sha512, "p"),
                      new UserScramCredentialUpsertion("once", sha512, "p")))
              .values();
      assertThatThrownBy(() -> Objects.requireNonNull(results.get("twice")).get())
          .hasCauseInstanceOf(DuplicateResourceException.class);
      Objects.requireNonNull(results.get("once")).get();
      assertThat(admin.describeUserScramCredentials().users().get())
          .contains("once")
          .doesNotContain("twice");
    }
  }

  @Test
  void aCertificateIsAsGoodAsALogin() throws Exception {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("bootstrap.servers", address(2));
    settings.put("security.protocol", "SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", KEYS + "ca.pem");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", KEYS + "alice.pem");
    try (Admin admin = Admin.create(settings)) {
      assertThat(admin.describeCluster().nodes().get()).hasSize(1);
    }
    settings.put("ssl.keystore.location", KEYS + "mallory.pem");
    try (Admin admin = Admin.create(settings)) {
      assertThatThrownBy(() -> admin.describeCluster().nodes().get())
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }

  /// A listener reports a protocol mismatch in the protocol that the client used.
  @Test
  void otherProtocolsAreAnsweredInTheirOwnWords() throws Exception {
    byte[] http = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertThat(tell(0, http)).startsWith("HTTP/1.1 400").contains("Kafka protocol");
    assertThat(tell(1, http)).startsWith("HTTP/1.1 400").contains("Kafka protocol");
    byte[] tls = {0x16, 0x03, 0x01, 0, 5, 1, 0, 0, 1, 0};
    assertThat(tell(0, tls)).isEqualTo("\u0015\u0003\u0001\0\u0002\u0002(");
    byte[] plain = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};
    assertThat(tell(1, plain)).isEmpty();
  }

  private static String tell(int listener, byte[] words) throws Exception {
    Net.Endpoint to = broker.endpoints().get(listener);
    try (Socket socket = new Socket(to.host(), to.port())) {
      socket.getOutputStream().write(words);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  private static ClientSettings client(int listener) {
    ClientSettings settings =
        ClientSettings.of(address(listener)).requestTimeout(Duration.ofSeconds(10));
    return listener == 0
        ? settings
        : settings.tls(TlsSettings.client().withTrusted(StoreSource.pem(Path.of(KEYS + "ca.pem"))));
  }

  /// Sessions on the first listener expire every second, and the client re-authenticates while
  /// records flow.
  @Test
  void ourClientLogsInAndRenewsItsLogin() throws Exception {
    addUser("dora", ScramMechanism.SCRAM_SHA_512, "d");
    try (Admin admin = admin(1, "SCRAM-SHA-512", "admin", "admin-secret")) {
      admin.createTopics(List.of(new NewTopic("fruit", 1, (short) 1))).all().get();
    }
    for (int listener : List.of(0, 1)) {
      try (Client client = Client.connect(client(listener).login("dora", "d"))) {
        long end = System.nanoTime() + Duration.ofMillis(2500).toNanos();
        int count = 0;
        while (System.nanoTime() < end) {
          client.topic("fruit").send("k" + listener, "v" + count++);
        }
        String key = "k" + listener;
        int read = 0;
        for (var record : client.topic("fruit").read().untilEnd()) {
          read += key.equals(record.key()) ? 1 : 0;
        }
        assertThat(read).isEqualTo(count);
      }
    }
  }

  @Test
  void ourClientSaysAtOnceWhyItIsRefused() {
    try (Client client = Client.connect(client(1).login(Credentials.plain("dora", "wrong")))) {
      assertThatThrownBy(() -> client.topic("fruit").send("k", "v"))
          .isInstanceOf(ClientException.Refused.class)
          .hasMessageContaining("wrong user name or password");
    }
    try (Client client = Client.connect(ClientSettings.of(address(1)).tls().login("dora", "d"))) {
      assertThatThrownBy(() -> client.topic("fruit").send("k", "v"))
          .isInstanceOf(ClientException.Refused.class)
          .hasMessageContaining("no TLS connection: unable to find valid certification path");
    }
  }
}
