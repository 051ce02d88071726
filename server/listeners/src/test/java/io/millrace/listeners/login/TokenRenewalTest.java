package io.millrace.listeners.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.security.oauth.TokenSource;
import io.millrace.security.sasl.LoginException;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A client's tokens from an issuer.
final class TokenRenewalTest {
  @Test
  void aTokenIsRenewedAtHalfItsLifetimeAndOutlastsAnOutage() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost machine = simulation.host("client");
      FakeIssuer issuer = new FakeIssuer(machine.clock());
      Host host = machine.withHttp(issuer);
      var tokens =
          new TokenSource(
              Map.of(),
              Map.of(
                  "oauth.token.endpoint.uri",
                  "http://issuer/token",
                  "oauth.client.id",
                  "a",
                  "oauth.client.secret",
                  "b"));
      Tasks.Task client =
          host.tasks()
              .start(
                  "client",
                  () -> {
                    issuer.answerWith(
                        200,
                        "{\"more\":{\"access_token\":[]},\"access_token\":\"one\",\"expires_in\":100}");
                    assertThat(tokens.token(host)).isEqualTo("one");
                    issuer.answerWith(200, "{\"access_token\":\"two\",\"expires_in\":\"100\"}");
                    host.clock().sleep(Duration.ofSeconds(49));
                    assertThat(tokens.token(host)).isEqualTo("one");
                    host.clock().sleep(Duration.ofSeconds(2));
                    assertThat(tokens.token(host)).isEqualTo("two");

                    issuer.answerWith(503, "<html>");
                    host.clock().sleep(Duration.ofSeconds(99));
                    assertThat(tokens.token(host)).isEqualTo("two");
                    host.clock().sleep(Duration.ofSeconds(2));
                    assertThatThrownBy(() -> tokens.token(host))
                        .hasMessageContaining("503")
                        .isNotInstanceOf(LoginException.class);
                    issuer.answerWith(401, "{\"error\":\"invalid_client\"}");
                    assertThatThrownBy(() -> tokens.token(host))
                        .hasMessageContaining("invalid_client")
                        .isInstanceOf(LoginException.class);
                  });
      simulation.runUntil(client::isDone);
      assertThat(issuer.requests()).hasSize(5);
    }
  }
}
