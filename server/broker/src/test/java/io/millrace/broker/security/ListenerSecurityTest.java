package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.WireClient;
import io.millrace.broker.fixture.samples.SecuritySamples;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.CreateDelegationTokenResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.ExpireDelegationTokenRequest;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslAuthenticateResponse;
import io.millrace.protocol.message.SaslHandshakeRequest;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import io.millrace.security.tls.StoreSource;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Which clients the listeners of a running broker authenticate, and for how long.
@Timeout(300)
@Tag("slow")
final class ListenerSecurityTest {
  private static final Path KEYS = Path.of("../../lib/security/src/test/resources/keys");
  private static final String MODULES = "org.apache.kafka.common.security.";

  // The listeners, in the order of their names. Nodes would use the second.
  private static final int CLIENTS = 0;
  private static final int NODES = 1;
  private static final int OPEN = 2;
  private static final int TLS = 3;

  @TempDir static Path directory;
  private static RsaJsonWebKey key;
  private static HttpsServer issuer;
  private static InProcessBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    key = RsaJwkGenerator.generateJwk(2048);
    issuer = startIssuer();
    Files.copy(KEYS.resolve("server.pem"), directory.resolve("live.pem"));
    broker = open();
    admin = administrator();
  }

  /// Its certificate is from a private certificate authority, and it has moved its keys.
  private static HttpsServer startIssuer() throws Exception {
    char[] password = "secret".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(KeyStore.getInstance(KEYS.resolve("server.p12").toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    byte[] json =
        new JsonWebKeySet(key)
            .toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY)
            .getBytes(StandardCharsets.UTF_8);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Location", "/keys");
          exchange.sendResponseHeaders(
              exchange.getRequestURI().getPath().equals("/keys") ? 200 : 307, json.length);
          exchange.getResponseBody().write(json);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static InProcessBroker open() throws Exception {
    String text =
        """
        listeners=CLIENTS://127.0.0.1:0,NODES://127.0.0.1:0,OPEN://127.0.0.1:0,TLS://127.0.0.1:0
        listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,NODES:SASL_PLAINTEXT,OPEN:PLAINTEXT,TLS:SSL
        inter.broker.listener.name=NODES
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        delegation.token.secret.key=of the nodes
        connection.failed.authentication.delay.ms=0
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
        sasl.oauthbearer.jwks.endpoint.url=https://127.0.0.1:PORT/old
        sasl.oauthbearer.allow.unverified.issuer=true
        sasl.oauthbearer.expected.audience=everybody
        sasl.jaas.config=~oauthbearer.OAuthBearerLoginModule required ssl.truststore.location="KEYS/ca.pem";
        listener.name.clients.oauthbearer.sasl.oauthbearer.expected.audience=operators
        listener.name.clients.plain.connections.max.reauth.ms=70000
        listener.name.clients.plain.sasl.jaas.config=~plain.PlainLoginModule required user_shop=pw user_moved=old;
        listener.name.clients.scram-sha-512.sasl.jaas.config=~scram.ScramLoginModule required username=node password=pw user_idle=pw;
        listener.name.nodes.scram-sha-512.sasl.jaas.config=~scram.ScramLoginModule required username=node password=pw;
        ssl.keystore.location=LIVE
        ssl.truststore.location=KEYS/ca.pem
        ssl.client.auth=requested
        ssl.principal.mapping.rules=RULE:^CN=(.*),OU=Sales.*$/$1/
        """
            .replace("~", MODULES)
            .replace("PORT", Integer.toString(issuer.getAddress().getPort()))
            .replace("KEYS", KEYS.toString())
            .replace("LIVE", directory.resolve("live.pem").toString());
    return InProcessBroker.start(
        directory.resolve("data"),
        text.lines().flatMap(line -> List.of(line.split("=", 2)).stream()).toArray(String[]::new));
  }

  private static Admin administrator() {
    return Admin.create(Map.of("bootstrap.servers", broker.endpoints().get(OPEN).toString()));
  }

  private static void restart() throws Exception {
    admin.close();
    broker.close();
    broker = open();
    admin = administrator();
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    broker.close();
    issuer.stop(0);
  }

  private static WireClient connect(int listener) throws IOException {
    return new WireClient(broker.host(), broker.endpoints().get(listener));
  }

  private static SaslAuthenticateResponse say(WireClient client, byte[] message)
      throws IOException {
    return client.call(
        SaslAuthenticateResponse.class,
        ApiKey.SASL_AUTHENTICATE,
        1,
        SaslAuthenticateRequest.builder().authBytes(ByteBuffer.wrap(message)).build());
  }

  private static byte[] bytes(SaslAuthenticateResponse response) {
    byte[] bytes = new byte[response.authBytes().remaining()];
    response.authBytes().duplicate().get(bytes);
    return bytes;
  }

  private static ClientExchange begin(WireClient client, Credentials credentials)
      throws IOException {
    client.call(
        ApiMessage.class,
        ApiKey.SASL_HANDSHAKE,
        1,
        SaslHandshakeRequest.builder().mechanism(credentials.mechanism()).build());
    return credentials.begin("nonce");
  }

  /// Returns the lifetime of the session in milliseconds; empty if the client is refused.
  private static Optional<Long> authenticate(WireClient client, Credentials credentials)
      throws IOException {
    ClientExchange exchange = begin(client, credentials);
    SaslAuthenticateResponse response = say(client, exchange.first());
    if (!exchange.isDone()) {
      response = say(client, exchange.next(bytes(response)));
    }
    return response.errorCode() == 0 ? Optional.of(response.sessionLifetimeMs()) : Optional.empty();
  }

  private static Optional<Long> enter(int listener, Credentials credentials) throws IOException {
    try (WireClient client = connect(listener)) {
      return authenticate(client, credentials);
    }
  }

  private static Credentials scram(String user, String password) {
    return Credentials.scram(Scram.SHA_512, user, password);
  }

  private static void store(String user, String password) throws Exception {
    var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
    byte[] salt = "k3x9q0w7e5r2t8y4u6i1o0p9a".getBytes(StandardCharsets.UTF_8);
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    user, info, password.getBytes(StandardCharsets.UTF_8), salt)))
        .all()
        .get();
  }

  private static Credentials token(String audience) throws Exception {
    return token("kim", audience);
  }

  private static Credentials token(String subject, String audience) throws Exception {
    JwtClaims claims = new JwtClaims();
    claims.setSubject(subject);
    claims.setAudience(audience);
    claims.setExpirationTimeMinutesInTheFuture(60);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setAlgorithmHeaderValue("RS256");
    String token = signature.getCompactSerialization();
    return Credentials.token(() -> token);
  }

  @Test
  void settingsOfAMechanismCountForItAlone() throws Exception {
    assertThat(enter(CLIENTS, token("operators"))).isPresent();
    assertThat(enter(CLIENTS, token("everybody"))).isEmpty();
    assertThat(enter(NODES, token("everybody"))).isPresent();
    assertThat(enter(CLIENTS, Credentials.plain("shop", "pw"))).contains(70_000L);
    assertThat(enter(CLIENTS, scram("shop", "pw"))).contains(0L);
  }

  @Test
  void aScramLineLetsOnlyNodesIn() throws Exception {
    assertThat(enter(NODES, scram("node", "pw"))).isPresent();
    assertThat(enter(CLIENTS, scram("node", "pw"))).isEmpty();
    assertThat(enter(CLIENTS, Credentials.plain("node", "pw"))).isEmpty();
    assertThat(enter(CLIENTS, scram("idle", "pw"))).isEmpty();
  }

  private static boolean hasNodeRights(Credentials credentials) throws IOException {
    try (WireClient client = connect(NODES)) {
      assertThat(authenticate(client, credentials)).isPresent();
      return client
              .call(
                  DescribeAclsResponse.class,
                  ApiKey.DESCRIBE_ACLS,
                  3,
                  Objects.requireNonNull(SecuritySamples.request(ApiKey.DESCRIBE_ACLS)))
              .errorCode()
          == 0;
    }
  }

  @Test
  void aTokenWithTheNameOfTheNodesLacksTheirRights() throws Exception {
    assertThat(hasNodeRights(scram("node", "pw"))).isTrue();
    assertThat(hasNodeRights(token("node", "everybody"))).isFalse();
  }

  @Test
  void aStoredCredentialWins() throws Exception {
    assertThat(enter(CLIENTS, scram("moved", "old"))).isPresent();
    store("moved", "new");
    assertThat(enter(CLIENTS, scram("moved", "old"))).isEmpty();
    assertThat(enter(CLIENTS, Credentials.plain("moved", "old"))).isEmpty();
    assertThat(enter(CLIENTS, scram("moved", "new"))).isPresent();
    assertThat(enter(CLIENTS, Credentials.plain("moved", "new"))).isPresent();
  }

  @Test
  void connectionsEndWithTheirUserButNotWithAPassword() throws Exception {
    store("gone", "first");
    try (WireClient busy = connect(CLIENTS);
        WireClient idle = connect(CLIENTS)) {
      assertThat(authenticate(busy, scram("gone", "first"))).isPresent();
      assertThat(authenticate(idle, Credentials.plain("gone", "first"))).isPresent();
      store("gone", "second");
      busy.call(ApiMessage.class, ApiKey.LIST_GROUPS, 0, ListGroupsRequest.builder().build());
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialDeletion("gone", ScramMechanism.SCRAM_SHA_512)))
          .all()
          .get();
      assertThatThrownBy(
              () ->
                  busy.call(
                      ApiMessage.class, ApiKey.LIST_GROUPS, 0, ListGroupsRequest.builder().build()))
          .isInstanceOf(IOException.class);
      store("gone", "another person's");
      idle.awaitClosedByBroker();
    }
  }

  @Test
  void connectionsEndWithTheirDelegationToken() throws Exception {
    try (WireClient owner = connect(CLIENTS);
        WireClient worker = connect(CLIENTS)) {
      authenticate(owner, Credentials.plain("shop", "pw"));
      var request = CreateDelegationTokenRequest.builder().build();
      var token =
          owner.call(
              CreateDelegationTokenResponse.class, ApiKey.CREATE_DELEGATION_TOKEN, 2, request);
      String hmac =
          StandardCharsets.UTF_8
              .decode(Base64.getEncoder().encode(token.hmac().duplicate()))
              .toString();
      assertThat(
              authenticate(
                  worker, Credentials.delegationToken(Scram.SHA_512, token.tokenId(), hmac)))
          .isPresent();
      var end =
          ExpireDelegationTokenRequest.builder().hmac(token.hmac()).expiryTimePeriodMs(-1).build();
      owner.call(ApiMessage.class, ApiKey.EXPIRE_DELEGATION_TOKEN, 2, end);
      assertThatThrownBy(
              () ->
                  worker.call(
                      ApiMessage.class, ApiKey.LIST_GROUPS, 0, ListGroupsRequest.builder().build()))
          .isInstanceOf(IOException.class);
    }
  }

  /// The SCRAM salt and iteration count that the broker sends for a user name.
  private static String greeting(int listener, String name) throws IOException {
    try (WireClient client = connect(listener)) {
      String answer =
          new String(
              bytes(say(client, begin(client, scram(name, "")).first())), StandardCharsets.UTF_8);
      String[] parts = answer.split(",", -1);
      return new String(Base64.getDecoder().decode(parts[1].substring(2)), StandardCharsets.UTF_8)
          + " "
          + parts[2];
    }
  }

  @Test
  void theSaltDoesNotTellWhoExists() throws Exception {
    store("real", "pw");
    List<String> told =
        List.of(greeting(CLIENTS, "real"), greeting(CLIENTS, "shop"), greeting(CLIENTS, "nobody"));
    assertThat(told).doesNotHaveDuplicates().allMatch(each -> each.matches("[0-9a-z]{25} i=8192"));
    restart();
    assertThat(List.of(greeting(NODES, "real"), greeting(NODES, "shop"), greeting(NODES, "nobody")))
        .isEqualTo(told);
  }

  private static void addAcl(String principal, String host, AclPermissionType permission)
      throws Exception {
    var topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
    admin
        .createAcls(
            List.of(
                new AclBinding(
                    topic, new AccessControlEntry(principal, host, AclOperation.ALL, permission))))
        .all()
        .get();
  }

  private static boolean shopSeesTheTopic() throws IOException {
    try (WireClient client = connect(CLIENTS)) {
      authenticate(client, Credentials.plain("shop", "pw"));
      MetadataResponse all =
          client.call(
              MetadataResponse.class,
              ApiKey.METADATA,
              12,
              MetadataRequest.builder().topics(null).build());
      return !all.topics().isEmpty();
    }
  }

  @Test
  void anAclIsEnforcedOrRefused() throws Exception {
    admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
    addAcl("User:shop", "::/0", AclPermissionType.ALLOW);
    assertThat(shopSeesTheTopic()).isFalse();
    addAcl("User:shop", "127.0.0.0/8", AclPermissionType.ALLOW);
    addAcl("User:shop", "127.0.0.2/31", AclPermissionType.DENY);
    assertThat(shopSeesTheTopic()).isTrue();
    addAcl("User:*", "127.0.0.0/31", AclPermissionType.DENY);
    assertThat(shopSeesTheTopic()).isFalse();
    for (String[] idle :
        new String[][] {
          {"User:shop", "localhost"}, {"User:shop", "127.0.0.0/33"}, {"user:shop", "*"}
        }) {
      assertThatThrownBy(() -> addAcl(idle[0], idle[1], AclPermissionType.DENY))
          .hasCauseInstanceOf(InvalidRequestException.class);
    }
    byte any = 1;
    var filter =
        DeleteAclsRequest.DeleteAclsFilter.builder()
            .resourceTypeFilter(any)
            .resourceNameFilter(null)
            .patternTypeFilter(any)
            .principalFilter(null)
            .hostFilter(null)
            .operation(any)
            .permissionType(any)
            .build();
    try (WireClient client = connect(OPEN)) {
      DeleteAclsResponse response =
          client.call(
              DeleteAclsResponse.class,
              ApiKey.DELETE_ACLS,
              3,
              DeleteAclsRequest.builder().filters(List.of(filter)).build());
      assertThat(response.filterResults().getFirst().errorMessage()).isNull();
      assertThat(response.filterResults().getFirst().matchingAcls())
          .hasSize(4)
          .allMatch(acl -> acl.errorMessage() == null);
    }
  }

  /// Sends a request over TLS. Returns the name in the broker's certificate.
  private static String askOverTls(String certificate) throws IOException {
    Host host = broker.host();
    TlsSettings settings =
        TlsSettings.client()
            .withTrusted(StoreSource.pem(KEYS.resolve("ca.pem")))
            .withOwn(StoreSource.pem(KEYS.resolve(certificate)))
            .withoutHostCheck();
    Net net = new Tls(host.disk(), host.clock(), settings, _ -> {}).over(host.net());
    try (WireClient client = new WireClient(host.with(net), broker.endpoints().get(TLS));
        Net.Connection other = net.connect(broker.endpoints().get(TLS), Deadline.NEVER)) {
      client.call(ApiMessage.class, ApiKey.LIST_GROUPS, 0, ListGroupsRequest.builder().build());
      return other.certifiedName().orElseThrow().getName();
    }
  }

  @Test
  void aCertificateThatNoRuleMapsIsRefused() throws Exception {
    assertThat(askOverTls("alice.pem")).isEqualTo("CN=localhost");
    assertThatThrownBy(() -> askOverTls("elsewhere.pem")).isInstanceOf(IOException.class);
  }

  /// Sets a setting of the broker; null deletes it.
  private static void alter(String name, @Nullable String value) throws Exception {
    var type = value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), type))))
        .all()
        .get();
    broker.awaitMetadata();
  }

  private static void assertRefused(String name, String value, String reason) {
    assertThatThrownBy(() -> alter(name, value)).hasMessageContaining(reason);
  }

  @Test
  void storesAreReplacedWhileTheBrokerRuns() throws Exception {
    String keys = "listener.name.tls.ssl.keystore.location";
    String trusted = "listener.name.tls.ssl.truststore.certificates";
    String live = directory.resolve("live.pem").toString();
    alter(keys, live);
    alter(keys, live);
    assertRefused(keys, "/no/such.pem", "there is no file /no/such.pem");
    assertRefused(keys, KEYS.resolve("ca.pem").toString(), "has no private key");
    assertRefused(keys, KEYS.resolve("elsewhere.pem").toString(), "ssl.allow.dn.changes");
    assertRefused("listener.name.tls.ssl.truststore.location", "", "trust store cannot be removed");
    assertRefused("listener.name.open.ssl.keystore.location", live, "no listener OPEN with TLS");
    assertRefused("ssl.keystore.location", live, "listener.name.<listener>.ssl.keystore.location");
    assertRefused("listener.name.tls.ssl.client.auth", "none", "server.properties only");

    alter(keys, KEYS.resolve("expired.pem").toString());
    assertThatThrownBy(() -> askOverTls("alice.pem")).hasMessageContaining("NotAfter");
    restart();
    assertThatThrownBy(() -> askOverTls("alice.pem")).hasMessageContaining("NotAfter");
    alter(keys, null);
    assertThat(askOverTls("alice.pem")).isEqualTo("CN=localhost");

    // Mallory's name matches no mapping rule, so a trusted certificate would close the connection.
    assertThat(askOverTls("mallory.pem")).as("not shown: of another authority").isNotEmpty();
    alter(trusted, Files.readString(KEYS.resolve("foreign-ca.pem")));
    assertThatThrownBy(() -> askOverTls("mallory.pem")).isInstanceOf(IOException.class);
    alter(trusted, null);
  }
}
