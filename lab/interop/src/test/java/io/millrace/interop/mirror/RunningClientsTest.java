package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.nodes.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Clients that are not restarted find the mirror at their bootstrap address, after a failover that
/// has lost their last records.
@Tag("integrations")
final class RunningClientsTest {
  private static final Map<String, String> SETTINGS =
      Map.of("offsets.topic.num.partitions", "1", "group.initial.rebalance.delay.ms", "0");

  @Test
  @Timeout(900)
  void theyContinueAndSkipNothing(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    try (NodeProcess kafka =
            BrokerKind.KAFKA.create(Repository.find(), folder.resolve("kafka"), SETTINGS);
        NodeProcess ours =
            BrokerKind.MILLRACE_FSYNC.create(
                Repository.find(), folder.resolve("millrace"), SETTINGS)) {
      kafka.start();
      ours.start();
      new KafkaClients(kafka.bootstrap()).createTopic(SteadyClients.TOPIC, 1);
      Shell shell = new Shell(folder, ours.bootstrap());
      var _ = shell.run("millrace mirror add east --read-only --from " + kafka.bootstrap()).good();
      try (var address = new MovingAddress(kafka.bootstrap());
          var clients = new SteadyClients(address.toString(), "lz4")) {
        clients.awaitProgress();
        KafkaClients atOurs = new KafkaClients(ours.bootstrap());
        for (String group : SteadyClients.GROUPS) {
          KafkaClients.await(
              "offsets are copied",
              () -> atOurs.hasCommitted(group) && atOurs.committed(group, SteadyClients.TOPIC) > 0);
        }
        var _ = shell.run("millrace mirror pause east").good();
        clients.awaitProgress();
        kafka.kill();
        assertThat(shell.run("millrace mirror failover east --yes").good())
            .contains("text-0 ends at offset");
        address.pointTo(ours.bootstrap());
        clients.awaitProgress();

        List<String> kept =
            atOurs.readAll(SteadyClients.TOPIC).stream().map(ConsumerRecord::value).toList();
        clients.awaitRead(kept);
        assertThat(kept).doesNotHaveDuplicates();
        for (String group : SteadyClients.GROUPS) {
          assertThat(clients.readBy(group))
              .as("%s does not start over", group)
              .containsOnlyOnce(kept.getFirst());
        }
      }
    }
  }
}
