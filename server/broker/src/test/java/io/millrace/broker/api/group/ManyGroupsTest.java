package io.millrace.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A broker with more groups and partitions than its limits allow.
@Timeout(300)
final class ManyGroupsTest {
  private static final int PARTITIONS = 50;
  private static final int MAX_SERIES = 1_000;
  private static final String LEFT_OUT = "millrace_metrics_series_left_out";

  @TempDir Path directory;

  private InProcessBroker start(String... more) throws Exception {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "http.listeners",
                "http://127.0.0.1:0",
                "num.partitions",
                "" + PARTITIONS,
                "offsets.topic.num.partitions",
                "2"));
    settings.addAll(List.of(more));
    return InProcessBroker.start(directory, settings.toArray(String[]::new));
  }

  private static ErrorCode commit(BrokerClient client, String group, String metadata)
      throws Exception {
    var offsets =
        IntStream.range(0, PARTITIONS)
            .mapToObj(
                i ->
                    OffsetCommitRequest.OffsetCommitRequestPartition.builder()
                        .partitionIndex(i)
                        .committedMetadata(metadata)
                        .build())
            .toList();
    var request =
        OffsetCommitRequest.builder()
            .groupId(group)
            .topics(
                List.of(
                    OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                        .name("t")
                        .partitions(offsets)
                        .build()))
            .build();
    while (true) {
      ErrorCode error =
          ErrorCode.forCode(
              client
                  .call(OffsetCommitResponse.class, ApiKey.OFFSET_COMMIT, 9, request)
                  .topics()
                  .getFirst()
                  .partitions()
                  .getLast()
                  .errorCode());
      if (error == ErrorCode.NONE || error == ErrorCode.INVALID_COMMIT_OFFSET_SIZE) {
        return error;
      }
      client.call(
          FindCoordinatorResponse.class,
          ApiKey.FIND_COORDINATOR,
          3,
          FindCoordinatorRequest.builder().key(group).build());
    }
  }

  private static long details(MetricsPage page) {
    return page.samples().keySet().stream()
        .filter(name -> name.contains("topic=") || name.contains("consumergroup="))
        .count();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka", "grafana"})
  void thePageHasAllTotalsAndSaysWhatItLeavesOut(String names) throws Exception {
    String[] more = names.equals("grafana") ? new String[] {"metrics.names", names} : new String[0];
    long all;
    try (InProcessBroker broker = start(more);
        BrokerClient client = broker.connect()) {
      client.create("t", "u");
      client.append("t", 0, Batches.of("a", "b"));
      client.append("t", PARTITIONS - 1, Batches.of("c"));
      for (int i = 0; i < 60; i++) {
        commit(client, "group-" + i, "");
      }
      MetricsPage page = MetricsPage.of(broker);
      assertThat(page.value(LEFT_OUT)).isZero();
      all =
          page.samples().keySet().stream()
              .filter(name -> name.startsWith("kafka_consumergroup_lag{"))
              .count();
      assertThat(all).isEqualTo(60 * PARTITIONS);
      all =
          details(page)
              - page.samples().keySet().stream().filter(name -> name.contains("cause=")).count();
    }
    try (InProcessBroker broker =
            start(
                Stream.concat(Stream.of(more), Stream.of("metrics.max.series", "" + MAX_SERIES))
                    .toArray(String[]::new));
        BrokerClient client = broker.connect()) {
      client.append("t", 1, Batches.of("d"));
      commit(client, "group-0", "");
      commit(client, "group-1", ""); // of the other partition
      MetricsPage page = MetricsPage.of(broker);
      assertThat(details(page)).isBetween(MAX_SERIES * 3L / 4, (long) MAX_SERIES);
      assertThat(page.value(LEFT_OUT) + details(page)).isBetween((double) all, all + 5.0);
      assertThat(page.value("millrace_coordinator_offsets")).isEqualTo(60 * PARTITIONS);
      assertThat(page.value("kafka_server_replicamanager_leadercount"))
          .isEqualTo(2 * PARTITIONS + 2);
      for (int i = 0; i < 60; i++) {
        assertThat(
                page.value(
                    "kafka_consumergroup_lag_sum{consumergroup=\"group-" + i + "\",topic=\"t\"}"))
            .isEqualTo(4);
      }
    }
  }

  @Test
  void whatWasStoredIsLoadedWhateverTheLimit() throws Exception {
    String metadata = "x".repeat(1_000);
    int stored = 0;
    try (InProcessBroker broker = start("group.state.max.bytes", "3000000");
        BrokerClient client = broker.connect()) {
      client.create("t");
      while (commit(client, "group-" + stored, metadata) == ErrorCode.NONE) {
        stored++;
      }
      MetricsPage page = MetricsPage.of(broker);
      assertThat(page.value("millrace_coordinator_refusals_total{coordinator=\"group\"}")).isOne();
      assertThat(page.value("millrace_coordinator_state_bytes{coordinator=\"group\"}"))
          .isBetween(2.5e6, 3e6);
    }
    try (InProcessBroker broker = start("group.state.max.bytes", "1048576");
        BrokerClient client = broker.connect()) {
      for (int i = 0; i < stored; i++) {
        assertThat(commit(client, "group-" + i, metadata)).isEqualTo(ErrorCode.NONE);
      }
      assertThat(commit(client, "new", "")).isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);

      var everything =
          OffsetFetchRequest.OffsetFetchRequestGroup.builder()
              .groupId("group-0")
              .topics(null)
              .build();
      var again =
          OffsetFetchRequest.builder().groups(Collections.nCopies(5_000, everything)).build();
      var groups = client.call(OffsetFetchResponse.class, ApiKey.OFFSET_FETCH, 8, again).groups();
      assertThat(groups).as("a group that is named again and again").hasSize(1);
      assertThat(groups.getFirst().topics().getFirst().partitions())
          .hasSize(PARTITIONS)
          .allMatch(each -> metadata.equals(each.metadata()));
    }
  }

  @Test
  void groupsThatLeaveNothingBehindMakeRoomByThemselves() throws Exception {
    try (InProcessBroker broker = start("group.state.max.bytes", "1048576");
        BrokerClient client = broker.connect()) {
      client.create("t");
      commit(client, "group-0", "");
      commit(client, "group-1", "");
      for (int i = 0; i < 100; i++) {
        var join =
            ConsumerGroupHeartbeatRequest.builder()
                .groupId(i + "x".repeat(5_000))
                .memberId("m")
                .rebalanceTimeoutMs(1_000)
                .subscribedTopicNames(List.of("t"))
                .topicPartitions(List.of());
        while (client
                .call(
                    ConsumerGroupHeartbeatResponse.class,
                    ApiKey.CONSUMER_GROUP_HEARTBEAT,
                    1,
                    join.build())
                .errorCode()
            != 0) {
          Thread.sleep(10); // eviction runs in the background
        }
        client.call(
            ConsumerGroupHeartbeatResponse.class,
            ApiKey.CONSUMER_GROUP_HEARTBEAT,
            1,
            join.memberEpoch(-1).build());
      }
      MetricsPage page = MetricsPage.of(broker);
      assertThat(page.value("millrace_coordinator_evictions_total{coordinator=\"group\"}"))
          .isGreaterThan(50);
      assertThat(page.value("millrace_coordinator_offsets")).isEqualTo(2 * PARTITIONS);
    }
  }
}
