package io.millrace.cli;

import io.millrace.config.Listener;
import io.millrace.config.NetworkConfig;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.NotYetException;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until the machine has the addresses that a node listens on. At boot, an address from DHCP,
/// a VPN or a failover service may come after the node has been started, and so may the name
/// service.
final class AddressWait {
  private static final Logger LOG = LoggerFactory.getLogger(AddressWait.class);

  static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Net net;
  private final Clock clock;
  private final Deadline end;

  AddressWait(Net net, Clock clock) {
    this.net = net;
    this.clock = clock;
    this.end = clock.deadlineIn(LIMIT);
  }

  /// Throws a [NotYetException] if an address for clients or controllers is still missing after
  /// [#LIMIT]. A node starts without an HTTP address.
  void await(NetworkConfig network) throws IOException, InterruptedException {
    List<Listener> required = new ArrayList<>(network.listeners());
    network.controller().ifPresent(required::add);
    for (Listener listener : required) {
      if (!tryAwait(listener)) {
        throw new NotYetException(
            "cannot listen on %s: this machine has no such address, also after %d s. Set listeners to one that it has, or to 0.0.0.0"
                .formatted(listener.bind(), LIMIT.toSeconds()));
      }
    }
    for (Listener listener : network.web()) {
      var _ = tryAwait(listener);
    }
  }

  private boolean tryAwait(Listener listener) throws IOException, InterruptedException {
    String host = listener.bind().host();
    if (host.isEmpty() || host.equals("0.0.0.0") || listener.isLoopback() || isPresent(host)) {
      return true;
    }
    LOG.warn(
        "This machine does not have the address {} of listener {}. Waiting up to {} s for it",
        host,
        listener.name(),
        LIMIT.toSeconds());
    while (!clock.isPast(end)) {
      clock.sleep(PAUSE);
      if (isPresent(host)) {
        return true;
      }
    }
    return false;
  }

  /// Binds any free port, so that a port in use is not mistaken for a missing address.
  private boolean isPresent(String host) throws IOException {
    try {
      net.listen(new Net.Endpoint(host, 0)).close();
      return true;
    } catch (BindException | UnknownHostException e) {
      return false;
    }
  }
}
