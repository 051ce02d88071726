package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.ClientWire.Tap;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.observe.ClientEvent;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// Simulated brokers, each in the rack of its name, and a program with Millrace's own client.
final class ClientScenario implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(3);

  final Simulation simulation = new Simulation(1);
  final SimulatedHost host = simulation.host("program");
  final SimulatedCluster cluster;

  /// The events of all clients.
  final List<ClientEvent> events = new ArrayList<>();

  ClientScenario(int brokers, String... settings) {
    Map<String, String> all = new TreeMap<>(ProductGroup.brokerSettings());
    for (String internal : List.of("offsets.topic", "transaction.state.log")) {
      all.put(internal + ".num.partitions", "1");
      all.put(internal + ".replication.factor", Integer.toString(brokers));
    }
    all.put("transaction.state.log.min.isr", "1");
    all.putAll(InProcessBroker.settings(settings));
    cluster =
        new SimulatedCluster(
            simulation,
            brokers,
            brokers,
            List.of(Path.of("/data")),
            all,
            SimulatedCluster.Seams.NONE);
    for (SimulatedCluster.Node node : cluster.nodes()) {
      cluster.set("broker.rack", node.name());
      node.start();
    }
    simulation.runUntil(cluster::isWhole, LIMIT);
  }

  ClientSettings settings() {
    return ClientSettings.of(
            cluster.addresses().stream().map(String::valueOf).collect(Collectors.joining(",")))
        .logEvents(false)
        .listener(events::add);
  }

  Client connect(Tap... taps) {
    return connect(settings(), taps);
  }

  Client connect(ClientSettings settings, Tap... taps) {
    return Client.on(host.with(new ClientWire(host, List.of(taps))), settings);
  }

  /// Runs the program to its end. The other methods are for that program.
  void run(Tasks.Body program) {
    simulation.runUntil(host.tasks().start("program", program)::isDone, Duration.ofMinutes(30));
  }

  void sleep(Duration time) throws InterruptedException {
    host.clock().sleep(time);
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    Deadline deadline = host.clock().deadlineIn(Duration.ofMinutes(1));
    while (!condition.getAsBoolean()) {
      assertThat(host.clock().isPast(deadline)).as("gave up waiting for " + what).isFalse();
      sleep(Duration.ofMillis(100));
    }
  }

  @Override
  public void close() {
    simulation.close();
  }
}
