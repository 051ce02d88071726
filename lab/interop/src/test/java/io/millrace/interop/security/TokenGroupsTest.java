package io.millrace.interop.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.millrace.client.Client;
import io.millrace.client.admin.Caller;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.Web;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.CreateDelegationTokenResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tokens with groups, at a listener that is configured for Strimzi, and over HTTP.
@Timeout(600)
@Tag("integrations")
final class TokenGroupsTest {
  @TempDir private static Path folder;
  @AutoClose private static TestIssuer issuer;
  @AutoClose private static SecuredNodes nodes;
  private static Web web;
  private static Shell shell;

  @BeforeAll
  static void start() throws Exception {
    issuer = new TestIssuer();
    String prefix = "listener.name.plaintext.";
    nodes =
        new SecuredNodes(
            folder,
            1,
            Map.of(
                "access.audit.topic",
                "audit",
                "principal.builder.class",
                "io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder",
                prefix + "sasl.enabled.mechanisms",
                "SCRAM-SHA-512,OAUTHBEARER",
                prefix + "oauthbearer.sasl.server.callback.handler.class",
                "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler",
                prefix + "oauthbearer.sasl.jaas.config",
                """
    OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="unused" \
    oauth.jwks.endpoint.uri="URL/keys" oauth.valid.issuer.uri="URL" \
    oauth.userinfo.endpoint.uri="URL/userinfo" oauth.groups.claim="$.access.groups" \
    oauth.check.audience=true oauth.client.id=millrace oauth.username.claim=name \
    oauth.fallback.username.claim=sub oauth.fallback.username.prefix="client-";"""
                    .replace("URL", issuer.url())));
    nodes.cluster.start();
    web = nodes.webs.getFirst();
    shell = new Shell(folder, nodes.cluster.bootstrap());
    Files.writeString(
        folder.resolve("admin"),
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=M required username=admin password=secret;");
    var _ =
        asAdmin(
                "topic create pay",
                "acl add Group:staff all 'topic:*'",
                "acl add Group:interns all topic:pay --deny")
            .good();
  }

  private static Shell.Result asAdmin(String... commands) throws Exception {
    return shell.run(
        "export MILLRACE_CONFIG=admin; millrace " + String.join(" && millrace ", commands));
  }

  private static String token(Object groups, Object... more) throws IOException {
    Map<String, Object> claims =
        new TreeMap<>(
            Map.of("typ", "Bearer", "sub", "7", "name", "ann", "access", Map.of("groups", groups)));
    for (int i = 0; i < more.length; i += 2) {
      claims.put((String) more[i], more[i + 1]);
    }
    return issuer.token(claims);
  }

  private static String get(String path, String token) throws Exception {
    return web.get(path, "Authorization", "Bearer " + token);
  }

  @Test
  void commandsAndTheAuditLogNameTheGroup() throws Exception {
    Files.writeString(folder.resolve("jwt"), token("staff", "name", "bea"));
    Files.writeString(
        folder.resolve("bea"),
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=file:"
            + folder
            + "/jwt");
    assertThat(asAdmin("acl check bea read topic:pay --group staff").good())
        .contains("by the ACL 'Group:staff may");
    assertThat(asAdmin("user join bea interns", "acl check bea read topic:pay --group staff").out())
        .contains("bea is in interns", "by the ACL 'Group:interns may not");
    assertThat(shell.run("millrace whoami --config bea").good())
        .contains("bea", "staff (from the token)", "interns (stored)", "by 2 ACLs");
    assertThat(shell.run("millrace consume pay --config bea").exitCode()).isOne();
    KafkaClients.await(
        () ->
            get("/topics/audit/records", token("admins"))
                .replace("\\", "")
                .contains("'group':'Group:interns'"));
  }

  @Test
  void twoTokensOfOneUserKeepTheirOwnGroups() throws Exception {
    assertThat(get("/topics/pay/records", token(List.of("staff")))).startsWith("200");
    assertThat(get("/topics/pay/records", token("staff, interns"))).startsWith("403");
    assertThat(get("/api/whoami", token("admins", "name", "")))
        .contains("'user':'client-7'", "Group:admins is a super user");
  }

  @Test
  void theMostGroupsFitIntoAHeaderAndTheLastOneCounts() throws Exception {
    List<String> groups = new ArrayList<>(List.of("staff"));
    IntStream.range(0, 998).forEach(i -> groups.add(new UUID(i, i).toString()));
    assertThat(get("/topics/pay/records", token(groups))).startsWith("200");
    groups.add("interns");
    assertThat(get("/topics/pay/records", token(groups))).startsWith("403");
  }

  @Test
  void groupsThatMayBeIncompleteAndNamesOfOthersAreRefused() throws Exception {
    Map<String, String> byReason = new LinkedHashMap<>();
    byReason.put("has overflowed", token("", "_claim_names", Map.of("access", "src1")));
    byReason.put(
        "of ann must have at most 1000",
        token(IntStream.range(0, 1001).mapToObj(i -> "g" + i).toList()));
    byReason.put("of eve must have", token(List.of(Map.of("id", 1)), "name", "eve"));
    byReason.put("'admin' belongs to a user with a password", token("", "name", "admin"));
    byReason.put("'node' belongs to", token("", "name", "node"));
    byReason.put("'ANONYMOUS' belongs to", token("", "name", "ANONYMOUS"));
    byReason.put("'CN=host1' belongs to a certificate", token("", "name", "CN=host1"));
    byReason.put("'client-8' belongs to another provider", token("", "name", "client-8"));
    byReason.put("typ is not Bearer", token("", "typ", "ID"));
    byReason.put("Audience", token("", "aud", "other"));
    for (Map.Entry<String, String> each : byReason.entrySet()) {
      assertThat(List.of(get("/subjects", each.getValue()), get("/metrics", each.getValue())))
          .as(each.getKey())
          .allMatch(answer -> answer.startsWith("401"));
      assertThatThrownBy(() -> whoAmI(Credentials.token(each::getValue)))
          .hasMessageContaining("rejected");
      nodes.awaitLogged(each.getKey());
    }
  }

  private static Caller whoAmI(Credentials credentials) {
    try (Client client = nodes.connect(credentials)) {
      return client.admin().users().whoAmI();
    }
  }

  @Test
  void groupsComeFromUserinfoIfTheTokenLacksThem() throws Exception {
    String token = token("", "access", "none");
    issuer.answer("/userinfo", 503, Map.of());
    assertThat(get("/topics", token)).startsWith("503");
    issuer.answer("/userinfo", 200, Map.of("sub", "8", "access", Map.of("groups", "admins")));
    assertThat(get("/topics", token)).startsWith("401");
    issuer.answer("/userinfo", 200, Map.of("sub", "7", "access", Map.of("groups", "staff")));
    assertThat(whoAmI(Credentials.token(() -> token)).claimedGroups()).containsExactly("staff");
  }

  @Test
  void aDelegationTokenKeepsTheGroupsOfItsOwner() throws Exception {
    String token = token("staff,interns");
    CreateDelegationTokenResponse created;
    try (Client client = nodes.connect(Credentials.token(() -> token))) {
      created =
          Machinery.of(client)
              .atAny(
                  "creating a token",
                  VersionedRequest.of(
                      ApiKey.CREATE_DELEGATION_TOKEN,
                      3,
                      CreateDelegationTokenRequest.builder().build()),
                  CreateDelegationTokenResponse.class,
                  _ -> ErrorCode.NONE);
    }
    nodes.cluster.node(1).kill();
    nodes.cluster.node(1).start();
    String hmac = UTF_8.decode(Base64.getEncoder().encode(created.hmac())).toString();

    assertThat(
            whoAmI(Credentials.delegationToken(Scram.SHA_512, created.tokenId(), hmac))
                .claimedGroups())
        .containsExactly("interns", "staff");
  }

  @Test
  void confluentsClientSendsAToken() throws Exception {
    var client =
        new CachedSchemaRegistryClient(
            "http://127.0.0.1:" + web.port(),
            10,
            Map.of(
                "bearer.auth.credentials.source",
                "STATIC_TOKEN",
                "bearer.auth.token",
                token("staff,interns")));

    assertThat(client.register("news-value", new AvroSchema("\"int\""))).isPositive();
    assertThatThrownBy(() -> client.register("pay-value", new AvroSchema("\"int\"")))
        .hasMessageContaining("User:ann needs");
  }

  @Test
  void anEventStreamEndsWithItsToken() throws Exception {
    // On a slow machine, a token may expire before it arrives.
    KafkaClients.await(
        () -> {
          String token = token("staff", "exp", Instant.now().getEpochSecond() + 3);
          var response =
              web.http()
                  .send(
                      web.request("/topics/pay/events", "Authorization", "Bearer " + token).build(),
                      HttpResponse.BodyHandlers.ofInputStream());
          try (InputStream events = response.body()) {
            return response.statusCode() == 200 && catchIOException(events::readAllBytes) != null;
          }
        });
  }
}
