package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Which users each listener admits, and which of them have the permissions of the nodes. The nodes
/// authenticate as `alice`.
@Timeout(300)
final class ListenerUsersTest {
  // The listeners, in the order of their names.
  private static final int ADMIN = 0;
  private static final int BOTH = 1;
  private static final int GENERAL = 2;
  private static final int LISTED = 3;
  private static final int NODES = 4;
  private static final int SCRAM = 5;
  private static final int TLS = 6;

  private static final String PLAIN = "PLAIN";
  private static final String SHA = "SCRAM-SHA-512";

  @TempDir static Path directory;
  private static InProcessBroker broker;

  private enum Access {
    REFUSED,
    CLIENT,
    NODE
  }

  @BeforeAll
  static void start() throws Exception {
    broker =
        InProcessBroker.startWith(
            directory,
            """
        listeners=ADMIN://127.0.0.1:0,BOTH://127.0.0.1:0,GENERAL://127.0.0.1:0,LISTED://127.0.0.1:0,NODES://127.0.0.1:0,SCRAM://127.0.0.1:0,TLS://127.0.0.1:0
        listener.security.protocol.map=ADMIN:PLAINTEXT,BOTH:SASL_PLAINTEXT,GENERAL:SASL_PLAINTEXT,LISTED:SASL_PLAINTEXT,NODES:SASL_PLAINTEXT,SCRAM:SASL_PLAINTEXT,TLS:SSL
        inter.broker.listener.name=NODES
        http.listeners=http://127.0.0.1:0
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        delegation.token.secret.key=of the nodes
        connection.failed.authentication.delay.ms=0
        sasl.enabled.mechanisms=PLAIN
        sasl.jaas.config=~plain.PlainLoginModule required username=alice password=secret;
        listener.name.nodes.plain.sasl.jaas.config=~plain.PlainLoginModule required username=alice password=secret user_alice=secret user_root=r;
        listener.name.listed.plain.sasl.jaas.config=~plain.PlainLoginModule required user_alice=public user_shop=pw;
        listener.name.both.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
        listener.name.both.plain.sasl.jaas.config=~plain.PlainLoginModule required user_alice=secret;
        listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.scram.plain.sasl.jaas.config=~plain.PlainLoginModule required user_shop=pw;
        ssl.keystore.location=KEYS/server.pem
        ssl.truststore.location=KEYS/ca.pem
        ssl.client.auth=required
        ssl.principal.mapping.rules=RULE:^CN=(.*),OU=Sales.*$/$1/
        """);
    store("app", "pw");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
  }

  private static Admin admin(int listener, Map<String, Object> security) {
    Map<String, Object> settings = new TreeMap<>(security);
    settings.put("bootstrap.servers", broker.endpoints().get(listener).toString());
    return Admin.create(settings);
  }

  /// A null password deletes the user.
  private static void store(String user, @Nullable String password) throws Exception {
    var mechanism = ScramMechanism.SCRAM_SHA_512;
    UserScramCredentialAlteration change =
        password == null
            ? new UserScramCredentialDeletion(user, mechanism)
            : new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(mechanism, 4096), password);
    try (Admin admin = admin(ADMIN, Map.of())) {
      admin.alterUserScramCredentials(List.of(change)).all().get();
    }
  }

  private static Map<String, Object> sasl(String mechanism, String options) {
    String module = mechanism.equals(PLAIN) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return Map.of(
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        mechanism,
        "sasl.jaas.config",
        "org.apache.kafka.common.security." + module + " required " + options + ";");
  }

  private static Access access(int listener, String mechanism, String user, String password)
      throws Exception {
    return access(listener, sasl(mechanism, "username=%s password=%s".formatted(user, password)));
  }

  private static Access access(int listener, Map<String, Object> security) throws Exception {
    try (Admin admin = admin(listener, security)) {
      admin.describeAcls(AclBindingFilter.ANY).values().get();
      return Access.NODE;
    } catch (ExecutionException e) {
      assertThat(e.getCause())
          .isInstanceOfAny(SaslAuthenticationException.class, ClusterAuthorizationException.class);
      return e.getCause() instanceof SaslAuthenticationException ? Access.REFUSED : Access.CLIENT;
    }
  }

  private static int metricsStatus(String login) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + broker.web().getFirst() + "/metrics"))
            .header(
                "Authorization",
                "Basic "
                    + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  @Test
  void aPlainListenerWithAListAdmitsNoOtherStoredUser() throws Exception {
    assertThat(access(LISTED, PLAIN, "app", "pw")).isEqualTo(Access.REFUSED);
    assertThat(access(NODES, PLAIN, "app", "pw")).isEqualTo(Access.REFUSED);
    assertThat(access(GENERAL, PLAIN, "app", "pw")).isEqualTo(Access.CLIENT);
    assertThat(access(BOTH, PLAIN, "app", "pw")).isEqualTo(Access.CLIENT);
  }

  @Test
  void theUsersOfAListStayAtTheirListener() throws Exception {
    assertThat(access(LISTED, PLAIN, "shop", "pw")).isEqualTo(Access.CLIENT);
    assertThat(access(GENERAL, PLAIN, "shop", "pw")).isEqualTo(Access.REFUSED);
    assertThat(access(BOTH, SHA, "shop", "pw")).isEqualTo(Access.REFUSED);
    assertThat(access(SCRAM, SHA, "shop", "pw")).isEqualTo(Access.REFUSED);
  }

  @Test
  @Tag("slow")
  void theMetricsKnowTheUsersOfAllListenersAndLimitWrongPasswords() throws Exception {
    assertThat(metricsStatus("shop:pw")).isEqualTo(403);
    List<Integer> statuses = new ArrayList<>();
    for (int i = 0; i < 40 && !statuses.contains(429); i++) {
      statuses.add(metricsStatus("guessed:wrong-" + i));
    }
    assertThat(statuses).startsWith(401).endsWith(429);
  }

  @Test
  void thePasswordOfTheNodesGivesTheirRightsAtEveryListener() throws Exception {
    assertThat(access(NODES, PLAIN, "alice", "secret")).isEqualTo(Access.NODE);
    assertThat(access(GENERAL, PLAIN, "alice", "secret")).isEqualTo(Access.NODE);
    assertThat(access(BOTH, SHA, "alice", "secret")).isEqualTo(Access.NODE);
    assertThat(access(NODES, PLAIN, "root", "r")).isEqualTo(Access.CLIENT);
  }

  @Test
  void theirNameAloneGivesNone() throws Exception {
    assertThat(access(LISTED, PLAIN, "alice", "public")).isEqualTo(Access.CLIENT);
    assertThat(
            access(
                TLS,
                Map.of(
                    "security.protocol",
                    "SSL",
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    InProcessBroker.KEYS.resolve("alice.pem").toString(),
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    InProcessBroker.KEYS.resolve("ca.pem").toString())))
        .isEqualTo(Access.CLIENT);
    try (Admin owner = admin(LISTED, sasl(PLAIN, "username=alice password=public"))) {
      DelegationToken token = owner.createDelegationToken().delegationToken().get();
      String options =
          "username=\"%s\" password=\"%s\" tokenauth=true"
              .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String());
      assertThat(access(SCRAM, sasl(SHA, options))).isEqualTo(Access.CLIENT);
    }
  }

  @Test
  void aStoredUserOfTheirNameNeedsTheirPassword() throws Exception {
    try {
      store("alice", "other");
      assertThat(access(SCRAM, SHA, "alice", "other")).isEqualTo(Access.CLIENT);
      assertThat(metricsStatus("alice:other")).isEqualTo(403);
      store("alice", "secret");
      assertThat(access(SCRAM, SHA, "alice", "secret")).isEqualTo(Access.NODE);
      assertThat(metricsStatus("alice:secret")).isEqualTo(200);
    } finally {
      store("alice", null);
    }
  }
}
