package io.millrace.listeners.tunnel;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.HttpError;
import io.millrace.listeners.login.Principal;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TunnelsTest {
  @Test
  void aFullBrokerRefusesAtOnceAndSaysWhy() {
    Host host = new JdkHost((_, _) -> {});
    Tunnels.LocalServer full =
        new Tunnels.LocalServer() {
          @Override
          public void adopt(Net.Connection connection, Principal user) {
            throw new AssertionError("connected");
          }

          @Override
          public Optional<String> shortage() {
            return Optional.of("there are 10 (max.connections)");
          }
        };
    Tunnels tunnels =
        new Tunnels(
            host,
            new Net.Endpoint("localhost", 9092),
            () -> true,
            full,
            new Tunnels.Peers(host.net(), Optional.empty(), false));

    assertThatThrownBy(() -> tunnels.of(Principal.user("ann"), "127.0.0.1"))
        .isInstanceOf(HttpError.class)
        .hasMessageContaining("max.connections");
  }
}
