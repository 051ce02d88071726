package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A registered broker, which may be down.
record Broker(
    int id, Net.Endpoint endpoint, @Nullable String rack, boolean isDown, BrokerMode mode) {
  static List<Broker> all(Client client) {
    try {
      return new ClusterOperations(Machinery.of(client))
          .cluster().brokers().stream()
              .map(
                  each ->
                      new Broker(
                          each.brokerId(),
                          new Net.Endpoint(each.host(), each.port()),
                          each.rack(),
                          each.isFenced(),
                          BrokerMode.forId(each.mode()).orElse(BrokerMode.NORMAL)))
              .toList();
    } catch (IOException e) {
      // The client retries, and knows at least the brokers that serve.
      return client.nodes().stream()
          .map(
              each -> new Broker(each.id(), each.endpoint(), each.rack(), false, BrokerMode.NORMAL))
          .toList();
    }
  }
}
