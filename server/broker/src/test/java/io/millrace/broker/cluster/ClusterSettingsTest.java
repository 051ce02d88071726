package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Changes of settings and users in a cluster of three voters and an observer, which authenticate
/// to each other with the user of a SCRAM line.
@Tag("slow")
class ClusterSettingsTest {
  private static final String SETTING = "log.retention.ms";
  private static final byte BROKER = ConfigResource.Type.BROKER.id();

  private interface Work {
    void run(SimulatedCluster cluster, SimulatedHost host, ConnectionPool pool) throws IOException;
  }

  private static void simulate(Work work) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedCluster cluster =
          new SimulatedCluster(
              simulation,
              4,
              3,
              List.of(Path.of("/data")),
              Map.of(
                  "listener.security.protocol.map",
                      "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                  "sasl.enabled.mechanisms", "SCRAM-SHA-256",
                  "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
                      "ScramLoginModule required username=node password=pw;",
                  "listener.name.controller.scram-sha-256.sasl.jaas.config",
                      "ScramLoginModule required username=node password=pw;",
                  "authorizer.class.name",
                      "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
              SimulatedCluster.Seams.NONE);
      cluster.start(Duration.ofMinutes(1));
      cluster.quorum().calmDown(); // no node stalls for longer than a read waits
      SimulatedHost host = simulation.host("tool");
      simulation.run(
          host,
          "tool",
          () -> {
            try (ConnectionPool pool =
                new ConnectionPool(host, "tool", 1 << 20, Optional.of(node()))) {
              work.run(cluster, host, pool);
            }
          });
    }
  }

  private static Credentials node() {
    return Credentials.scram(Scram.SHA_256, "node", "pw");
  }

  private static ApiMessage call(
      ConnectionPool pool, SimulatedCluster.Node node, ApiKey api, ApiMessage request)
      throws IOException {
    return pool.call(node.address(), api, (short) 2, request, Deadline.NEVER);
  }

  /// Returns the error message.
  private static @Nullable String set(
      ConnectionPool pool, SimulatedCluster.Node node, String broker, String name, String value)
      throws IOException {
    var resource =
        AlterConfigsRequest.AlterConfigsResource.builder()
            .resourceType(BROKER)
            .resourceName(broker)
            .configs(
                List.of(
                    AlterConfigsRequest.AlterableConfig.builder().name(name).value(value).build()))
            .build();
    var request = AlterConfigsRequest.builder().resources(List.of(resource)).build();
    return ((AlterConfigsResponse) call(pool, node, ApiKey.ALTER_CONFIGS, request))
        .responses()
        .getFirst()
        .errorMessage();
  }

  private static @Nullable String read(ConnectionPool pool, SimulatedCluster.Node node)
      throws IOException {
    var resource =
        DescribeConfigsRequest.DescribeConfigsResource.builder()
            .resourceType(BROKER)
            .resourceName(Integer.toString(node.id()))
            .configurationKeys(List.of(SETTING))
            .build();
    var request = DescribeConfigsRequest.builder().resources(List.of(resource)).build();
    var response = (DescribeConfigsResponse) call(pool, node, ApiKey.DESCRIBE_CONFIGS, request);
    return response.results().getFirst().configs().getFirst().value();
  }

  @Test
  void everyBrokerReadsWhatAnyHasJustChanged() {
    simulate(
        (cluster, _, pool) -> {
          for (int round = 0; round < 160; round++) {
            String value = Integer.toString(1000 + round);
            assertThat(set(pool, cluster.node(1 + round % 4), "", SETTING, value)).isNull();
            assertThat(read(pool, cluster.node(1 + round / 4 % 4))).isEqualTo(value);
          }
        });
  }

  @Test
  void settingsAreReadWithoutAController() {
    simulate(
        (cluster, host, pool) -> {
          set(pool, cluster.node(4), "", SETTING, "1000");
          cluster.nodes().subList(0, 3).forEach(SimulatedCluster.Node::kill);
          Deadline soon = host.clock().deadlineIn(Duration.ofSeconds(2));
          for (int i = 0; i < 10; i++) {
            assertThat(read(pool, cluster.node(4))).isEqualTo("1000");
          }
          assertThat(host.clock().isPast(soon)).isFalse();
        });
  }

  @Test
  void aKeyStoreIsCheckedByItsOwnBroker() {
    simulate(
        (cluster, _, pool) ->
            assertThat(
                    set(
                        pool,
                        cluster.node(1),
                        "2",
                        "listener.name.controller.ssl.keystore.location",
                        "/f"))
                .contains("has to be sent to broker 2"));
  }

  @Test
  void theNodesCannotBeLockedOutByAStoredPassword() {
    simulate(
        (cluster, host, pool) -> {
          try (Client client =
              Client.on(
                  host, ClientSettings.of(cluster.node(4).address().toString()).login(node()))) {
            assertThatThrownBy(() -> client.admin().users().set("node", "other"))
                .hasMessageContaining("sasl.jaas.config");
            client.admin().users().set("node", "pw");
            client.admin().users().delete("node");
          }
          assertThat(set(pool, cluster.node(4), "", SETTING, "1000")).isNull();
        });
  }

  @Test
  void aListenerHasARateOfConnectionsOfItsOwn() {
    simulate(
        (cluster, host, pool) -> {
          String setting = "listener.name.plaintext.max.connection.creation.rate";
          assertThat(set(pool, cluster.node(4), "4", setting, "2")).isNull();
          Deadline unlimited = host.clock().deadlineIn(Duration.ofSeconds(3));
          for (int i = 0; i < 12; i++) {
            pool.connect(cluster.node(4).address(), Deadline.NEVER).close();
          }
          assertThat(host.clock().isPast(unlimited)).isTrue();
        });
  }
}
