package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.error.ClientException;
import io.millrace.security.sasl.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// OAuth authentication, with the test as the token issuer.
@Timeout(300)
@Tag("slow")
final class TokenTest {
  @TempDir static Path directory;
  private static RsaJsonWebKey key;
  private static RsaJsonWebKey foreign;
  private static HttpServer issuer;
  private static InProcessBroker broker;

  @BeforeAll
  static void start() throws Exception {
    key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("one");
    foreign = RsaJwkGenerator.generateJwk(2048);
    foreign.setKeyId("one");
    byte[] keys =
        new JsonWebKeySet(List.of(key))
            .toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY)
            .getBytes(StandardCharsets.UTF_8);
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer.createContext(
        "/keys",
        exchange -> {
          exchange.sendResponseHeaders(200, keys.length);
          exchange.getResponseBody().write(keys);
          exchange.close();
        });
    issuer.start();
    broker =
        InProcessBroker.start(
            directory,
            "listeners",
            "SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms",
            "OAUTHBEARER",
            "sasl.oauthbearer.jwks.endpoint.url",
            "http://127.0.0.1:" + issuer.getAddress().getPort() + "/keys",
            "sasl.oauthbearer.expected.issuer",
            "https://issuer",
            "sasl.oauthbearer.expected.audience",
            "millrace");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
    issuer.stop(0);
  }

  /// @param seconds until it expires, by the clock of the broker
  private static String token(RsaJsonWebKey by, String audience, int seconds) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer("https://issuer");
    claims.setAudience(audience);
    claims.setSubject("alice");
    claims.setExpirationTime(
        NumericDate.fromMilliseconds(System.currentTimeMillis() + seconds * 1000L));
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(by.getPrivateKey());
    signature.setKeyIdHeaderValue(by.getKeyId());
    signature.setAlgorithmHeaderValue("RS256");
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Gives a token to Kafka's client.
  public static final class Giver implements AuthenticateCallbackHandler {
    @Override
    public void configure(Map<String, ?> all, String mechanism, List<AppConfigurationEntry> jaas) {}

    @Override
    public void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        if (callback instanceof OAuthBearerTokenCallback wanted) {
          wanted.token(new Given(token(key, "millrace", 300)));
        }
      }
    }

    @Override
    public void close() {}
  }

  private record Given(String value) implements OAuthBearerToken {
    @Override
    public Set<String> scope() {
      return Set.of();
    }

    @Override
    public long lifetimeMs() {
      return System.currentTimeMillis() + 300_000;
    }

    @Override
    public String principalName() {
      return "alice";
    }

    @Override
    public Long startTimeMs() {
      return System.currentTimeMillis();
    }
  }

  @Test
  void kafkasClientLogsIn() throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.endpoint().toString(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "OAUTHBEARER",
            "sasl.login.callback.handler.class",
            Giver.class.getName(),
            "sasl.jaas.config",
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
    try (Admin admin = Admin.create(settings)) {
      assertThat(admin.describeCluster().nodes().get()).hasSize(1);
    }
  }

  private static Client client(String token) {
    return Client.connect(
        ClientSettings.of(broker.endpoint().toString()).login(Credentials.token(() -> token)));
  }

  /// The issuer's clock may be half a minute behind, but not a whole minute.
  @Test
  void onlyGoodTokensAreTaken() {
    try (Client client = client(token(key, "millrace", -10))) {
      client.awaitCluster(Duration.ofSeconds(20));
    }
    try (Client client = client(token(key, "millrace", 300))) {
      client.awaitCluster(Duration.ofSeconds(20));
      assertThat(client.topic("t").send("k", "v").offset()).isZero();
    }
    for (String bad :
        List.of(
            token(foreign, "millrace", 300),
            token(key, "others", 300),
            token(key, "millrace", -60),
            "no.token.atall")) {
      try (Client client = client(bad)) {
        assertThatThrownBy(() -> client.topic("t").send("k", "v"))
            .isInstanceOf(ClientException.Refused.class);
      }
    }
  }

  /// The first connections are those for metadata, for sending and for fetching.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aSupplierThatFailsOnceStopsNothing(int failingCall) {
    String token = token(key, "millrace", 300);
    AtomicInteger calls = new AtomicInteger();
    Credentials flaky =
        Credentials.token(
            () -> {
              if (calls.incrementAndGet() == failingCall) {
                throw new UncheckedIOException(new IOException("the issuer answers 503"));
              }
              return token;
            });
    try (Client client =
        Client.connect(ClientSettings.of(broker.endpoint().toString()).login(flaky))) {
      var topic = client.topic("flaky-" + failingCall);
      topic.send("k", "v");
      assertThat(topic.read().untilEnd()).extracting("value").containsExactly("v");
    }
    assertThat(calls).hasValueGreaterThan(failingCall);
  }
}
