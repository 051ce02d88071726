package io.millrace.listeners.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.HttpError;
import io.millrace.listeners.login.Principal;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class TunnelsTest {
  private final Host host = new JdkHost((_, _) -> {});
  private final List<String> reservations = new CopyOnWriteArrayList<>();

  private Tunnels tunnels(Optional<String> shortage) {
    Tunnels.LocalServer local =
        new Tunnels.LocalServer() {
          @Override
          public void adopt(Net.Connection connection, Principal user) {
            throw new AssertionError("connected");
          }

          @Override
          public Closeable reserveOutgoing() {
            reservations.add("taken");
            return () -> reservations.add("released");
          }

          @Override
          public Optional<String> shortage() {
            return shortage;
          }
        };
    return new Tunnels(
        host,
        new Net.Endpoint("localhost", 9092),
        () -> false,
        local,
        new Tunnels.Peers(host.net(), Optional.empty(), false));
  }

  @Test
  void aConnectionThatFailsGivesItsReservationBackOnce() throws IOException {
    Net net = tunnels(Optional.empty()).of(Principal.user("ann"), "127.0.0.1").net();
    try (Net.Listener peer = host.net().listen(new Net.Endpoint("127.0.0.1", 0))) {
      host.tasks().start("peer", () -> peer.accept().close());
      assertThatThrownBy(() -> net.connect(peer.endpoint(), Deadline.NEVER))
          .isInstanceOf(IOException.class);
    }
    assertThat(reservations).containsExactly("taken", "released");
  }

  @Test
  void aFullBrokerRefusesAtOnceAndSaysWhy() {
    Tunnels tunnels = tunnels(Optional.of("there are 10 (max.connections)"));

    assertThatThrownBy(() -> tunnels.of(Principal.user("ann"), "127.0.0.1"))
        .isInstanceOf(HttpError.class)
        .hasMessageContaining("max.connections");
  }
}
