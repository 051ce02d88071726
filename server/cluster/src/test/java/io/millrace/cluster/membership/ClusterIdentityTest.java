package io.millrace.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.metadata.MetadataFeed;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.SingleVoter;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class ClusterIdentityTest {
  @Test
  void nodesThatWaitForEachOtherAreToldHowToBegin() {
    assertThat(missing("node.id=2", "listeners=PLAINTEXT://b:1,CONTROLLER://0.0.0.0:9093"))
        .startsWith("No controller answers at a:9093, b:9093. A new cluster needs")
        .contains("the same controller.quorum.voters=2@b:9093,<id>@<host>:<port>,...")
        .contains("only this one controller.quorum.voters=2@b:9093 and add the others");
    assertThat(missing("process.roles=broker", "listeners=PLAINTEXT://c:1"))
        .isEqualTo("No controller answers at a:9093, b:9093. This broker waits for one");
  }

  @Test
  void whoAsksForTheClusterGetsNoRecords() throws Exception {
    Host host = new JdkHost((_, _) -> {});
    MetadataFeed feed =
        new MetadataFeed(
            host,
            "the-cluster",
            new ClusterMetadata(() -> ClusterImage.EMPTY, host.clock()),
            new SingleVoter(Quorum.Voter.withoutAddress(1), () -> new SingleVoter.Position(1, 11))
                ::describe,
            () -> false);
    feed.onSnapshot(10, 1);
    FollowMetadataResponse answer = feed.answer(ClusterIdentity.QUESTION);
    assertThat(answer.clusterId()).isEqualTo("the-cluster");
    assertThat(answer.voters()).hasSize(1);
    assertThat(answer.snapshotEndOffset()).isEqualTo(-1);
    assertThat(answer.batches()).isEmpty();
  }

  @Test
  void theFirstVoterChoosesAnIdOnlyIfNoOtherResponds() throws Exception {
    IOException down = new ConnectException("Connection refused");
    assertThat(idOfFirstVoterAfter(down)).isEmpty();
    assertThat(idOfFirstVoterAfter(alert("unrecognized_name"))).isEmpty();
    assertThat(idOfFirstVoterAfter(alert("certificate_unknown"), down)).contains("the-cluster");
    assertThat(idOfFirstVoterAfter(new IOException(alert("bad_certificate"))))
        .contains("the-cluster");
  }

  @Test
  void aRefusalExpiresOnlyIfItIsNotRepeated() throws Exception {
    IOException[] failures = new IOException[1_000]; // for 50 s
    Arrays.fill(failures, alert("bad_certificate"));
    assertThat(idOfFirstVoterAfter(failures)).contains("the-cluster");

    Arrays.fill(failures, 1, failures.length, new ConnectException("Connection refused"));
    assertThat(idOfFirstVoterAfter(Arrays.copyOf(failures, 500))).contains("the-cluster");
    assertThat(idOfFirstVoterAfter(failures)).isEmpty();
  }

  private static IOException alert(String name) {
    return new SSLHandshakeException("(%s) Received fatal alert: %s".formatted(name, name));
  }

  /// The other voter fails in these ways, and then says which cluster this is.
  private static Optional<String> idOfFirstVoterAfter(IOException... failures) throws Exception {
    ServerProperties.Builder builder = ServerProperties.builder();
    builder.set("controller.quorum.voters=1@b:9093,2@a:9093");
    builder.set("node.id=1");
    builder.set("listeners=PLAINTEXT://b:1,CONTROLLER://b:9093");
    Iterator<IOException> next = List.of(failures).iterator();
    ClusterIdentity.Controllers other =
        _ -> {
          if (next.hasNext()) {
            throw next.next();
          }
          return FollowMetadataResponse.builder().clusterId("the-cluster").build();
        };
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("b");
      List<Optional<String>> ids = new ArrayList<>();
      simulation.run(
          host, "start", () -> ids.add(ClusterIdentity.askVoters(host, configOf(builder), other)));
      return ids.getFirst();
    }
  }

  private static BrokerConfig configOf(ServerProperties.Builder builder) {
    return BrokerConfig.of(builder.build(), new Machine(() -> "b", _ -> false, 64 << 20));
  }

  private static String missing(String... settings) {
    ServerProperties.Builder builder = ServerProperties.builder();
    builder.set("controller.quorum.bootstrap.servers=a:9093,b:9093");
    for (String setting : settings) {
      builder.set(setting);
    }
    return ClusterIdentity.whatIsMissing(configOf(builder));
  }
}
