package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.streams.StreamsShard.COUNT;
import static io.millrace.coordinator.group.streams.StreamsShard.assigned;
import static io.millrace.coordinator.group.streams.StreamsShard.beat;
import static io.millrace.coordinator.group.streams.StreamsShard.error;
import static io.millrace.coordinator.group.streams.StreamsShard.internal;
import static io.millrace.coordinator.group.streams.StreamsShard.join;
import static io.millrace.coordinator.group.streams.StreamsShard.owning;
import static io.millrace.coordinator.group.streams.StreamsShard.reading;
import static io.millrace.coordinator.group.streams.StreamsShard.statuses;
import static io.millrace.coordinator.group.streams.StreamsShard.tasks;
import static io.millrace.coordinator.group.streams.StreamsShard.topology;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.topology.ResolvedTopology;
import io.millrace.coordinator.group.streams.topology.StreamsStatus;
import io.millrace.coordinator.group.streams.topology.TopologyChecks;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.KeyValue;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A group gets tasks once the topics fit its topology.
final class StreamsTopologyTest {
  private final StreamsShard streams = new StreamsShard();

  private static CopartitionGroup joined(List<Short> sources, List<Short> repartitioned) {
    return CopartitionGroup.builder()
        .sourceTopics(sources)
        .repartitionSourceTopics(repartitioned)
        .build();
  }

  private static List<String> counts(HeartbeatResult result) {
    return result.missingTopics().stream()
        .map(topic -> topic.name() + ":" + topic.numPartitions())
        .toList();
  }

  @Test
  void aGroupWaitsForItsTopics() {
    TopicInfo store =
        internal("store", 0).toBuilder()
            .topicConfigs(
                List.of(KeyValue.builder().key("cleanup.policy").value("compact").build()))
            .build();
    StreamsGroupHeartbeatResponse first =
        streams.heartbeat(
            join(
                "a",
                reading("0", "in").repartitionSinkTopics(List.of("by-key")).build(),
                reading("1")
                    .repartitionSourceTopics(
                        List.of(
                            internal("by-key", 0).toBuilder().replicationFactor((short) 2).build()))
                    .stateChangelogTopics(List.of(store))
                    .build()));
    assertThat(statuses(first)).containsExactly(StreamsStatus.MISSING_SOURCE_TOPICS);
    assertThat(streams.describe().groupState()).isEqualTo("NotReady");

    streams.cluster.createTopic("in", 3);
    HeartbeatResult second = streams.ask(beat("a", 2), 1);
    assertThat(statuses(second.response())).containsExactly(StreamsStatus.MISSING_INTERNAL_TOPICS);
    assertThat(counts(second)).containsExactly("by-key:3", "store:3");
    assertThat(second.missingTopics())
        .extracting(CreatableTopic::replicationFactor)
        .containsExactly((short) 2, (short) -1);
    assertThat(second.missingTopics().getLast().configs())
        .extracting(each -> each.value())
        .containsExactly("compact");

    streams.cluster.createTopics(List.of("by-key", "store"), 3);
    streams.settle();
    assertThat(streams.tasksOf("a").assigned().active()).hasSize(6);
    assertThat(streams.describe().toString()).contains("name=store, partitions=3");

    streams.cluster.growTopic("in", 4);
    StreamsGroupHeartbeatResponse grown = streams.heartbeat(beat("a", 4));
    assertThat(statuses(grown)).containsExactly(StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(grown.toString()).contains("by-key has 3 partitions, but the topology needs 4");
    assertThat(assigned(grown)).isEqualTo(TaskAssignment.EMPTY);
  }

  @Test
  void aTopologyWithoutStateFollowsItsSourceTopic() {
    streams.heartbeat(join("a", reading("0", "t").build()));
    streams.cluster.growTopic("t", 5);
    assertThat(assigned(streams.heartbeat(beat("a", 2)))).isEqualTo(tasks("01234", ""));
    streams.cluster.deleteTopic("t");
    streams.cluster.createTopic("t", 2);
    assertThat(assigned(streams.heartbeat(owning("a", 3, tasks("01234", "")))))
        .isEqualTo(tasks("01", ""));
  }

  @Test
  void joinedTopicsNeedEqualCounts() {
    streams.cluster.createTopic("u", 3);
    StreamsGroupHeartbeatResponse response =
        streams.heartbeat(
            join(
                "a",
                reading("0", "t", "u")
                    .copartitionGroups(List.of(joined(List.of((short) 0, (short) 1), List.of())))
                    .build()));
    assertThat(statuses(response)).containsExactly(StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(response.toString()).contains("{t=4, u=3}");
  }

  /// Kafka 4.4 would give both joined topics one partition.
  @Test
  void aFixedCountDoesNotAffectAnUnrelatedJoin() {
    HeartbeatResult result =
        streams.ask(
            join(
                "a",
                reading("0", "t").repartitionSinkTopics(List.of("left", "right", "single")).build(),
                reading("1")
                    .repartitionSourceTopics(List.of(internal("left", 0), internal("right", 0)))
                    .copartitionGroups(List.of(joined(List.of(), List.of((short) 0, (short) 1))))
                    .build(),
                reading("2").repartitionSourceTopics(List.of(internal("single", 1))).build()),
            1);
    assertThat(counts(result)).containsExactly("left:4", "right:4", "single:1");
  }

  @Test
  void invalidTopologiesAreRefused() {
    KeyValue setting = KeyValue.builder().key("k").value("v").build();
    String[] names =
        IntStream.rangeClosed(0, TopologyChecks.MAX_TOPICS)
            .mapToObj(i -> "t" + i)
            .toArray(String[]::new);
    Map<String, StreamsGroupHeartbeatRequest.Builder> requests = new LinkedHashMap<>();
    requests.put("same id", join("a", COUNT, COUNT));
    requests.put("reads no topic", join("a", reading("0").build()));
    requests.put("own topic", join("a", reading("0", "__consumer_offsets").build()));
    requests.put(
        "not a valid topic name",
        join("a", reading("0", "t").repartitionSinkTopics(List.of("a b")).build()));
    requests.put(
        "must ask for 0",
        join("a", reading("0", "t").stateChangelogTopics(List.of(internal("log", 4))).build()));
    requests.put(
        "-1 partitions",
        join("a", reading("0").repartitionSourceTopics(List.of(internal("r", -1))).build()));
    requests.put(
        "two values",
        join(
            "a",
            reading("0", "t")
                .stateChangelogTopics(
                    List.of(
                        internal("log", 0).toBuilder()
                            .topicConfigs(List.of(setting, setting))
                            .build()))
                .build()));
    requests.put(
        "does not read",
        join(
            "a",
            reading("0", "t")
                .copartitionGroups(List.of(joined(List.of((short) 1), List.of())))
                .build()));
    requests.put(
        "topic unwritten cannot",
        join(
            "a",
            reading("0", "t").repartitionSourceTopics(List.of(internal("unwritten", 0))).build()));
    requests.put(
        "topic loop cannot",
        join(
            "a",
            reading("0")
                .repartitionSourceTopics(List.of(internal("loop", 0)))
                .repartitionSinkTopics(List.of("loop"))
                .build()));
    requests.put("10001 topics", join("a", reading("0", names).build()));
    requests.put(
        "1001 subtopologies",
        join(
            "a",
            IntStream.rangeClosed(0, TopologyChecks.MAX_SUBTOPOLOGIES)
                .mapToObj(i -> reading("s" + i, "t").build())
                .toArray(Subtopology[]::new)));
    requests.put(
        "max.message.bytes",
        join(
            "a",
            IntStream.range(0, 40)
                .mapToObj(i -> reading(i + "x".repeat(30_000), "t").build())
                .toArray(Subtopology[]::new)));
    requests.forEach(
        (message, request) -> {
          StreamsGroupHeartbeatResponse response = streams.heartbeat(request);
          assertThat(error(response)).as(message).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
          assertThat(response.errorMessage()).contains(message);
        });
    assertThat(error(streams.heartbeat(join("a").topology(topology(-1, COUNT)))))
        .isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH);
    assertThat(streams.shard.log()).isEmpty();
  }

  @Test
  void tooManyTasksAreReportedAndNoTopicIsCreated() {
    HeartbeatResult result =
        streams.ask(
            join(
                "a",
                reading("0")
                    .repartitionSourceTopics(
                        List.of(internal("r", ResolvedTopology.MAX_PARTITIONS + 1)))
                    .build()),
            1);
    assertThat(statuses(result.response()))
        .containsExactly(StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(result.response().toString()).contains("the limit is 50000");
    assertThat(result.missingTopics()).isEmpty();
  }

  @Test
  void theTasksOfAMemberMustFitIntoARecord() {
    streams.cluster.createTopic("wide", 1_000);
    streams.cluster.maxCommandSteps = Long.MAX_VALUE;
    streams.shard.maxBatchBytes = 10_000;
    assertThat(
            streams.heartbeat(join("a", reading("0", "wide").build()).instanceId("i")).toString())
        .contains("Raise max.message.bytes");
    streams.shard.maxBatchBytes = 17_000;
    streams.settle();
    streams.heartbeat(beat("a", -2).instanceId("i"));
    streams.heartbeat(join("b", reading("0", "wide").build()).instanceId("i"));
    assertThat(streams.tasksOf("b").assigned().active()).hasSize(1_000);
  }
}
