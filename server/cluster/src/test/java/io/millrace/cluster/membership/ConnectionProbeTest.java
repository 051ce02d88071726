package io.millrace.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Net;
import io.millrace.metadata.Broker;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A broker listens for other brokers on port 9092. Its address for clients reaches nothing from
/// here, like the `localhost` of a container.
final class ConnectionProbeTest {
  private static final Broker.Endpoint FOR_CLIENTS = at("EXTERNAL", 29092);
  private static final Broker.Endpoint FOR_BROKERS = at("INTERNAL", 9092);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("broker");

  @AfterEach
  void close() {
    simulation.close();
  }

  private static Broker.Endpoint at(String listener, int port) {
    return new Broker.Endpoint(listener, "broker", port, (short) 0);
  }

  private static Broker broker(Broker.Endpoint... endpoints) {
    return new Broker(
        1,
        new Uuid(1, 1),
        1,
        Arrays.asList(endpoints),
        Optional.empty(),
        List.of(),
        Collections.emptySortedMap(),
        Broker.State.ACTIVE);
  }

  private boolean isGone(String interBroker, Broker broker) {
    AtomicBoolean answer = new AtomicBoolean();
    simulation.run(
        host,
        "probe",
        () ->
            answer.set(
                new ConnectionProbe(host.net(), host.clock(), interBroker).probeGone(broker)));
    return answer.get();
  }

  private void listen() {
    simulation.run(
        host,
        "listen",
        () -> {
          try {
            host.net().listen(new Net.Endpoint("broker", FOR_BROKERS.port()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void theAddressForOtherBrokersDecides() {
    Broker broker = broker(FOR_CLIENTS, FOR_BROKERS);
    assertThat(isGone("INTERNAL", broker)).isTrue();
    listen();
    assertThat(isGone("INTERNAL", broker)).isFalse();
    assertThat(isGone("EXTERNAL", broker)).isTrue();
  }

  @Test
  void allAddressesHaveToBeRefusedIfTheControllerKnowsNoneForBrokers() {
    Broker broker = broker(FOR_CLIENTS, FOR_BROKERS);
    assertThat(isGone("PLAINTEXT", broker)).isTrue();
    assertThat(isGone("PLAINTEXT", broker())).isFalse();
    listen();
    assertThat(isGone("PLAINTEXT", broker)).isFalse();
  }
}
