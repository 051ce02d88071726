package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader that falls silent without closing its connections, as when its machine loses power. The
/// client has its default request timeout of 30 s.
class SilentLeaderTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void writersAndReadersGoOnSoonAfterTheElection(long seed) {
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedCluster cluster =
          new SimulatedCluster(
              simulation,
              3,
              3,
              List.of(Path.of("/data")),
              Map.of("default.replication.factor", "3"),
              SimulatedCluster.Seams.NONE);
      cluster.start(LIMIT);
      SimulatedHost host = simulation.host("program");
      simulation.run(host, "program", () -> outliveLeader(simulation, cluster, host));
    }
  }

  private static void outliveLeader(
      Simulation simulation, SimulatedCluster cluster, SimulatedHost host)
      throws InterruptedException {
    String bootstrap =
        cluster.addresses().stream().map(String::valueOf).collect(Collectors.joining(","));
    try (Client client = Client.on(host, ClientSettings.of(bootstrap))) {
      client.admin().topics().create(NewTopic.of("news"));
      Topic<String, String> news = client.topic("news");
      news.send("key", "before");
      try (Records<String, String> records = news.read().follow()) {
        assertThat(records.next(LIMIT)).extracting("value").isEqualTo("before");
        host.clock().sleep(Duration.ofSeconds(1));
        String leader = cluster.node(client.describe("news").partition(0).leader()).name();
        cluster.nodes().stream()
            .filter(node -> !node.name().equals(leader))
            .forEach(node -> simulation.network().cut(leader, node.name()));
        simulation.network().cut(leader, host.name());
        long begin = simulation.nanos();
        news.send("key", "after");
        assertThat(records.next(LIMIT)).extracting("value").isEqualTo("after");
        assertThat(Duration.ofNanos(simulation.nanos() - begin)).isLessThan(Duration.ofSeconds(8));
      }
    }
  }
}
