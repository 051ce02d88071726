package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A leader that falls silent without closing its connections, as when its machine loses power. The
/// client has its default request timeout of 30 s.
@Tag("slow")
class SilentLeaderTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /// In a few of these the client is connecting to the leader when the cluster drops it.
  static LongStream seeds() {
    return LongStream.rangeClosed(1, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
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
        int id = client.describe("news").partition(0).leader();
        String leader = cluster.node(id).name();
        cluster.nodes().stream()
            .filter(node -> !node.name().equals(leader))
            .forEach(node -> simulation.network().cut(leader, node.name()));
        simulation.network().cut(leader, host.name());
        AtomicLong elected = new AtomicLong();
        Tasks.Task election =
            host.tasks()
                .start(
                    "election",
                    () -> {
                      while (List.of(id, -1)
                          .contains(
                              cluster
                                  .image()
                                  .partition(new TopicPartition("news", 0))
                                  .orElseThrow()
                                  .leader())) {
                        host.clock().sleep(Duration.ofMillis(50));
                      }
                      elected.set(simulation.nanos());
                    });
        news.send("key", "after");
        assertThat(records.next(LIMIT)).extracting("value").isEqualTo("after");
        long end = simulation.nanos();
        election.join();
        assertThat(Duration.ofNanos(end - elected.get())).isLessThan(Duration.ofSeconds(7));
      }
    }
  }
}
