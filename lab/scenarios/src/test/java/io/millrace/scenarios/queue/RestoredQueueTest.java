package io.millrace.scenarios.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.internal.access.Machinery;
import io.millrace.host.StoreAddress;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The offsets of a share group in a restore, while `__share_group_state` is being pruned.
final class RestoredQueueTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final String STORE = "s3://east/logs";

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final MirrorSite east = site("east");

  private MirrorSite site(String name) {
    String url = "s3://" + name + "/logs";
    var _ = simulation.store(StoreAddress.parse(url));
    return new MirrorSite(
        simulation,
        name,
        1,
        "remote.storage.url",
        url,
        "backup.history.ms",
        "0",
        "backup.interval.ms",
        "1300",
        "share.coordinator.state.topic.num.partitions",
        "1",
        "share.coordinator.state.topic.replication.factor",
        "1",
        "share.coordinator.state.topic.min.isr",
        "1",
        "share.coordinator.state.topic.prune.interval.ms",
        "1000");
  }

  /// Writes the same start offset often enough that every pruning pays off.
  private void work(int tenthsOfSecond) {
    for (int i = 0; i < tenthsOfSecond; i++) {
      east.run(client -> client.admin().queues().seek("workers", Map.of(JOBS, 2L)));
      simulation.runFor(Duration.ofMillis(100));
    }
  }

  private void fill() {
    east.create("jobs", 1);
    east.write("jobs", "x", "y", "z");
    work(60);
  }

  private record Restored(List<String> notes, Map<TopicPartition, Long> offsets) {}

  private Restored restore(long untilMs) {
    east.cluster.node(1).crash();
    var request = RestoreClusterRequest.builder().url(STORE).untilMs(untilMs).build();
    return site("west")
        .ask(
            client -> {
              var backup = new ClusterOperations(Machinery.of(client)).backup();
              var response = backup.restore(request);
              assertThat(backup.commit(response.offsets()).values()).allMatch(String::isEmpty);
              return new Restored(response.notes(), client.admin().queues().offsets("workers"));
            });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 13, 26, 39})
  void theNewestStateHasThem(int tenthsOfSecond) {
    simulation.store(StoreAddress.parse(STORE)).setLatency(Duration.ofMillis(400));
    fill();
    work(tenthsOfSecond);
    assertThat(restore(-1).offsets()).containsEntry(JOBS, 2L);
  }

  @Test
  void aGroupWhoseOffsetsOfThatTimeArePrunedIsNamedAndSkipsNothing() {
    fill();
    long untilMs = simulation.host("clock").clock().wallMs();
    work(200);
    Restored restored = restore(untilMs);
    assertThat(restored.offsets()).containsEntry(JOBS, 0L);
    assertThat(restored.notes())
        .anyMatch(line -> line.startsWith("Group 'workers' reads topic 'jobs' from its start"));
  }
}
