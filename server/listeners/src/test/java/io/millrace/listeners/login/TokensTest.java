package io.millrace.listeners.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.KeySource;
import io.millrace.config.OAuthSettings;
import io.millrace.config.identity.ClaimMapping;
import io.millrace.config.identity.ClaimPath;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.security.tls.TlsSettings;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TokensTest {
  private static final List<RsaJsonWebKey> KEYS = new ArrayList<>();

  private static String token(RsaJsonWebKey key, long endMs) throws IOException {
    JwtClaims claims = new JwtClaims();
    claims.setSubject("alice");
    claims.setExpirationTime(NumericDate.fromMilliseconds(endMs));
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setAlgorithmHeaderValue("RS256");
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IOException(e);
    }
  }

  private static String answer(RsaJsonWebKey... keys) {
    return new JsonWebKeySet(keys).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
  }

  private interface Logins {
    void run(SimulatedHost host, OAuthVerifier tokens, FakeIssuer issuer)
        throws IOException, InterruptedException;
  }

  private static void simulate(Logins logins) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("broker");
      FakeIssuer issuer = new FakeIssuer(host.clock());
      OAuthVerifier tokens =
          new OAuthVerifier(
              host.withHttp(issuer),
              new OAuthSettings(
                  new KeySource(
                      URI.create("http://site:8080/keys"),
                      TlsSettings.client(),
                      Duration.ofHours(1),
                      Duration.ofMillis(100),
                      Duration.ofSeconds(10),
                      Optional.empty()),
                  Optional.empty(),
                  List.of(),
                  new ClaimMapping(
                      List.of(new ClaimMapping.UserClaim(new ClaimPath("sub"), Optional.empty())),
                      Optional.empty(),
                      "",
                      ",",
                      Optional.empty()),
                  30,
                  false,
                  Optional.empty()),
              new ExternalNames(() -> ClusterImage.EMPTY));
      simulation.run(
          host,
          "logins",
          () -> {
            tokens.keys().start();
            logins.run(host, tokens, issuer);
            tokens.keys().stop();
          });
    }
  }

  /// The issuer has stopped responding when its keys are due for a refresh. Generating a key takes
  /// seconds, so the tests share two. Each gets a copy, to set its id.
  private static RsaJsonWebKey key(int index) throws Exception {
    while (KEYS.size() <= index) {
      KEYS.add(RsaJwkGenerator.generateJwk(2048));
    }
    return new RsaJsonWebKey(KEYS.get(index).toParams(OutputControlLevel.INCLUDE_PRIVATE));
  }

  @Test
  void nobodyWaitsForKeysThatAreKnown() throws Exception {
    RsaJsonWebKey key = key(0);
    simulate(
        (host, tokens, issuer) -> {
          String token = token(key, host.clock().wallMs() + Duration.ofDays(1).toMillis());
          issuer.answerWith(200, answer(key));
          assertThat(tokens.verify(token, true).principal().name()).isEqualTo("alice");
          issuer.hang();
          host.clock().sleep(Duration.ofHours(2));
          for (int i = 0; i < 5; i++) {
            Deadline soon = host.clock().deadlineIn(Duration.ofSeconds(1));
            assertThat(tokens.verify(token, true).principal().name()).isEqualTo("alice");
            assertThat(host.clock().isPast(soon)).isFalse();
            host.clock().sleep(Duration.ofSeconds(6));
          }
        });
  }

  @Test
  @Tag("slow")
  void aKeyThatIsNewIsFoundWithTheFirstLogin() throws Exception {
    RsaJsonWebKey old = key(0);
    old.setKeyId("old");
    RsaJsonWebKey next = key(1);
    next.setKeyId("new");
    simulate(
        (host, tokens, issuer) -> {
          long end = host.clock().wallMs() + Duration.ofDays(1).toMillis();
          issuer.answerWith(200, answer(old));
          assertThat(tokens.verify(token(old, end), true).principal().name()).isEqualTo("alice");
          issuer.answerWith(200, answer(next));
          host.clock().sleep(Duration.ofHours(2));
          assertThat(tokens.verify(token(next, end), true).principal().name()).isEqualTo("alice");
        });
  }

  /// No client authenticates in between, and the issuer fails on the first request.
  @Test
  @Tag("slow")
  void aWithdrawnKeyEnds() throws Exception {
    RsaJsonWebKey key = key(0);
    RsaJsonWebKey other = key(1);
    simulate(
        (host, tokens, issuer) -> {
          String token = token(key, host.clock().wallMs() + Duration.ofDays(1).toMillis());
          issuer.answerWith(200, answer(key));
          assertThat(tokens.verify(token, true).principal().name()).isEqualTo("alice");
          host.clock().sleep(Duration.ofSeconds(1));
          issuer.answerWith(503, "");
          host.clock().sleep(Duration.ofMinutes(61));
          assertThat(issuer.requests()).hasSizeBetween(8, 16);
          issuer.answerWith(200, answer(other));
          host.clock().sleep(Duration.ofSeconds(11));
          assertThatThrownBy(() -> tokens.verify(token, true))
              .hasMessageStartingWith("a token that is not valid")
              .hasMessageNotContaining(token.substring(token.lastIndexOf('.')));
        });
  }
}
