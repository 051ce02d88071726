package io.millrace.listeners.pages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.Clock;
import io.millrace.host.Http;
import io.millrace.listeners.login.ExternalNames;
import io.millrace.listeners.login.IdentitySources;
import io.millrace.listeners.login.NodeCredentials;
import io.millrace.listeners.login.OpenIdProvider;
import io.millrace.metadata.ClusterImage;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// How a session of single sign-on ends, as time passes.
final class ProviderSessionTest {
  private static final String ISSUER = "http://localhost";
  private static final Duration AFTER_RECHECK = Duration.ofMinutes(6);

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("broker");
  private final Clock clock = host.clock();
  private final PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);

  /// The provider's responses by path. It is unavailable at others.
  private final Map<String, String> pages = new TreeMap<>();

  ProviderSessionTest() throws JoseException {
    pages.put("/keys", new JsonWebKeySet(key).toJson());
    pages.put(
        "/.well-known/openid-configuration",
        JsonUtil.toJson(
            Map.of(
                "issuer",
                ISSUER,
                "jwks_uri",
                ISSUER + "/keys",
                "authorization_endpoint",
                ISSUER,
                "token_endpoint",
                ISSUER + "/grant")));
  }

  private Http.Response respond(Http.Request request) {
    String page = pages.getOrDefault(request.uri().getPath(), "");
    return new Http.Response(page.isEmpty() ? 503 : 200, Optional.empty(), UTF_8.encode(page));
  }

  /// The provider sends an ID token that is valid for ten minutes.
  private void vouch(List<String> groups) throws IOException {
    long endSeconds = clock.wallMs() / 1000 + 600;
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(
        JsonUtil.toJson(
            Map.of(
                "iss",
                ISSUER,
                "aud",
                "console",
                "sub",
                "ann",
                "nonce",
                "n",
                "exp",
                endSeconds,
                "groups",
                groups)));
    token.setKey(key.getPrivateKey());
    token.setAlgorithmHeaderValue("ES256");
    try {
      pages.put(
          "/grant",
          JsonUtil.toJson(
              Map.of("id_token", token.getCompactSerialization(), "refresh_token", "r")));
    } catch (JoseException e) {
      throw new IOException(e);
    }
  }

  private interface Visit {
    void run(ProviderSession session) throws IOException, InterruptedException;
  }

  private void signIn(Visit visit) {
    BrokerConfig config =
        BrokerConfig.of(
            ServerProperties.builder()
                .set("console.url=https://console")
                .set("console.sso.issuer=" + ISSUER)
                .set("console.sso.client.id=console")
                .set("console.sso.allowed.groups=*")
                .build(),
            new Machine(() -> "host", _ -> false, 1 << 28));
    var sources =
        new IdentitySources(
            host,
            NodeCredentials.of(config.network().nodes()),
            ExternalNames.of(config, () -> ClusterImage.EMPTY, (_, _) -> {}));
    simulation.run(
        host,
        "session",
        () -> {
          var provider =
              new OpenIdProvider(
                  host.withHttp(this::respond),
                  config.webIdentities().signOn().orElseThrow(),
                  sources);
          vouch(List.of("interns"));
          visit.run(new ProviderSession(provider, clock, provider.redeem("c", "v", "n")));
        });
  }

  @Test
  void itOutlastsAnOutageOfAnHourAndNoLonger() {
    signIn(
        session -> {
          pages.remove("/grant");
          clock.sleep(Duration.ofMinutes(60));
          assertThat(session.principal().groups()).containsExactly("interns");
          clock.sleep(AFTER_RECHECK);
          assertThatThrownBy(session::principal).hasMessageContaining("status 503");
        });
  }

  @Test
  void itDoesNotGoOnWithoutItsGroups() {
    signIn(
        session -> {
          vouch(List.of("staff"));
          clock.sleep(AFTER_RECHECK);
          assertThat(session.principal().groups()).containsExactly("staff");
          vouch(List.of());
          clock.sleep(AFTER_RECHECK);
          assertThatThrownBy(session::principal).hasMessageContaining("no longer sends any groups");
        });
  }

  @Test
  void withoutANewIdTokenItEndsWithTheLast() {
    signIn(
        session -> {
          pages.put("/grant", "{}");
          clock.sleep(AFTER_RECHECK);
          assertThat(session.principal().name()).isEqualTo("sso/ann");
          clock.sleep(AFTER_RECHECK);
          assertThatThrownBy(session::principal).hasMessageContaining("ID token has expired");
        });
  }
}
