package io.millrace.cluster.membership;

import io.millrace.host.Clock;
import io.millrace.host.Net;
import io.millrace.metadata.Broker;
import io.millrace.metadata.controller.LivenessProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;

/// Distinguishes a dead process from a slow one. The machine of a dead process refuses connections
/// to its address. A machine that is down or unreachable refuses nothing.
///
/// Only the inter-broker address is reliable for this. A client address may lead to another machine
/// from here: `localhost`, for example, which containers advertise to outside clients.
public final class ConnectionProbe implements LivenessProbe {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private final Net net;
  private final Clock clock;
  private final String interBroker;

  /// @param interBroker the name of the listener that brokers use among themselves. A node that is
  ///   only a controller may have none, or another one than the brokers
  public ConnectionProbe(Net net, Clock clock, String interBroker) {
    this.net = net;
    this.clock = clock;
    this.interBroker = interBroker;
  }

  @Override
  public boolean probeGone(Broker broker) {
    List<Broker.Endpoint> addresses =
        broker.endpoint(interBroker).map(List::of).orElse(broker.endpoints());
    return !addresses.isEmpty() && addresses.stream().allMatch(this::probeRefused);
  }

  private boolean probeRefused(Broker.Endpoint address) {
    Net.Endpoint endpoint = new Net.Endpoint(address.host(), address.port());
    try {
      net.connect(endpoint, clock.deadlineIn(LIMIT)).close();
      return false;
    } catch (ConnectException e) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
