package io.millrace.listeners.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unusual claims become no other user or group, and do no harm.
final class ClaimsTest {
  @AutoClose private final Simulation simulation = new Simulation(1);
  private final Host host = simulation.host("broker");

  /// A node that has a certificate, and shares the names of people.
  private OAuthVerifier verifier(String userClaim) {
    BrokerConfig config =
        BrokerConfig.of(
            ServerProperties.builder()
                .addFile(
                    "test",
                    """
    listeners=SSL://127.0.0.1:1,SASL_PLAINTEXT://127.0.0.1:2
    security.inter.broker.protocol=SSL
    ssl.keystore.location=node.pem
    super.users=User:CN=node2;User:ann
    sasl.enabled.mechanisms=OAUTHBEARER
    sasl.oauthbearer.jwks.endpoint.url=file:/keys
    sasl.oauthbearer.expected.issuer=https://login
    sasl.oauthbearer.expected.audience=millrace
    sasl.oauthbearer.groups.claim.name=groups
    sasl.oauthbearer.user.prefix=
    """)
                .set("sasl.oauthbearer.sub.claim.name=" + userClaim)
                .build(),
            new Machine(() -> "host", _ -> false, 1 << 28));
    return new OAuthVerifier(
        host,
        config.webIdentities().tokens().getFirst(),
        ExternalNames.of(config, () -> ClusterImage.EMPTY, (_, _) -> {}));
  }

  private Principal read(String userClaim, Map<String, Object> values) throws IOException {
    JwtClaims claims = new JwtClaims();
    claims.setClaim("exp", 1L);
    values.forEach(claims::setClaim);
    return verifier(userClaim).user(claims, "", true).principal();
  }

  /// Anybody can send these, because the verifier is chosen before the signature is checked.
  @Test
  void deepClaimsDoNotOverflowTheStack() {
    OAuthVerifier verifier = verifier("sub");
    String deep = "[".repeat(40_000) + "]".repeat(40_000);

    assertThat(verifier.isAddressee(unsigned("\"https://login\"", "\"millrace\""))).isTrue();
    assertThat(verifier.isAddressee(unsigned("\"https://login\"", "[\"a\",\"millrace\"]")))
        .isTrue();
    assertThat(verifier.isAddressee(unsigned(deep, "\"millrace\""))).isFalse();
    assertThat(verifier.isAddressee(unsigned("\"https://login\"", deep))).isFalse();
  }

  private static String unsigned(String issuer, String audience) {
    return Base64Url.encodeUtf8ByteRepresentation("{\"alg\":\"RS256\"}")
        + "."
        + Base64Url.encodeUtf8ByteRepresentation(
            "{\"iss\":" + issuer + ",\"aud\":" + audience + "}")
        + ".AA";
  }

  @Test
  void anEmptyPrefixSharesPeopleAndNoNodes() throws IOException {
    assertThat(read("sub", Map.of("sub", "ann")).name()).isEqualTo("ann");
    assertThat(read("sub", Map.of("sub", "CN=bob")).name()).isEqualTo("CN=bob");
    assertThatThrownBy(() -> read("sub", Map.of("sub", "CN=node2")))
        .hasMessageContaining("may be a node's");
  }

  @Test
  void spacesCountExceptAroundADelimiter() throws IOException {
    assertThatThrownBy(() -> read("sub", Map.of("sub", "ann ")))
        .hasMessageContaining("ends with a space");
    assertThat(read("sub", Map.of("sub", "bob", "groups", List.of("admins "))).groups())
        .containsExactly("admins ");
    assertThat(read("sub", Map.of("sub", "bob", "groups", "a, b")).groups())
        .containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"email", "$.email", "[email]"})
  void anAddressMustBeVerified(String claim) throws IOException {
    assertThat(read(claim, Map.of("email", "a@b", "email_verified", true)).name()).isEqualTo("a@b");
    assertThatThrownBy(() -> read(claim, Map.of("email", "a@b")))
        .hasMessageContaining("email_verified");
  }
}
