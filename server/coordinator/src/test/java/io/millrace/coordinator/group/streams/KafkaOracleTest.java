package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.streams.StreamsShard.COUNT;
import static io.millrace.coordinator.group.streams.StreamsShard.GROUP;
import static io.millrace.coordinator.group.streams.StreamsShard.beat;
import static io.millrace.coordinator.group.streams.StreamsShard.internal;
import static io.millrace.coordinator.group.streams.StreamsShard.join;
import static io.millrace.coordinator.group.streams.StreamsShard.reading;
import static io.millrace.coordinator.group.streams.StreamsShard.tasks;
import static io.millrace.coordinator.group.streams.StreamsShard.topology;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.task.TaskReconciliation;
import io.millrace.coordinator.group.streams.topology.ResolvedTopology;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.KeyValue;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.streams.CurrentAssignmentBuilder;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.streams.StreamsGroupMember;
import org.apache.kafka.coordinator.group.streams.StreamsTopology;
import org.apache.kafka.coordinator.group.streams.TasksTuple;
import org.apache.kafka.coordinator.group.streams.TasksTupleWithEpochs;
import org.apache.kafka.coordinator.group.streams.topics.ConfiguredTopology;
import org.apache.kafka.coordinator.group.streams.topics.InternalTopicManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/// Records, partition counts and reconciliation, compared with the classes of Kafka's coordinator.
final class KafkaOracleTest {
  private static final int CASES = 1_000 * Integer.getInteger("millrace.rounds", 1);

  private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

  private static ByteBuffer bytes(@Nullable Short prefix, ApiMessage message) {
    MessageWriter writer = new MessageWriter();
    if (prefix != null) {
      writer.writeInt16(prefix);
    }
    message.write(writer, (short) 0);
    ByteBuffer written = writer.toByteBuffer();
    return ByteBuffer.allocate(written.remaining()).put(written).flip();
  }

  private static String hex(StateRecord record) {
    ApiMessage value = record.value();
    return hex(
        bytes(record.key().apiKey(), record.key()).array(),
        value == null ? null : bytes(record.valueVersion(), value).array());
  }

  private String hex(CoordinatorRecord record) {
    return hex(serde.serializeKey(record), serde.serializeValue(record));
  }

  private static String hex(byte[] key, byte @Nullable [] value) {
    return HexFormat.of().formatHex(key)
        + " "
        + (value == null ? "tombstone" : HexFormat.of().formatHex(value));
  }

  private static StreamsGroupHeartbeatRequestData.Topology inKafka(
      StreamsGroupHeartbeatRequest request) {
    return new StreamsGroupHeartbeatRequestData(
            new ByteBufferAccessor(bytes(null, request)), (short) 0)
        .topology();
  }

  @Test
  void aGroupWritesKafkasRecords() {
    StreamsShard streams = new StreamsShard();
    KeyValue pair = KeyValue.builder().key("k").value("v").build();
    Subtopology subtopology =
        COUNT.toBuilder()
            .stateChangelogTopics(
                List.of(internal("log", 0).toBuilder().topicConfigs(List.of(pair)).build()))
            .build();
    var request =
        join("a", subtopology)
            .instanceId("i")
            .rackId("r")
            .clientTags(List.of(pair))
            .userEndpoint(
                StreamsGroupHeartbeatRequest.Endpoint.builder().host("h").port(65_535).build());
    streams.heartbeat(request);
    long hash = streams.group().metadata().metadataHash();
    streams.heartbeat(beat("a", -1));
    streams.shard.ask(new GroupCommand.Delete(GROUP));

    StreamsGroupMember member =
        StreamsGroupMember.Builder.withDefaults("a")
            .setInstanceId("i")
            .setRackId("r")
            .setClientId("client")
            .setClientHost("/127.0.0.1")
            .setRebalanceTimeoutMs(10_000)
            .setTopologyEpoch(0)
            .setProcessId("process-a")
            .setUserEndpoint(
                new org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue
                        .Endpoint()
                    .setHost("h")
                    .setPort(65_535))
            .setClientTags(Map.of("k", "v"))
            .setMemberEpoch(2)
            .setAssignedTasks(withEpochs(tasks("0123", ""), 2))
            .build();
    Map<String, String> settings = Map.of("num.standby.replicas", "0");
    long nowMs = streams.shard.now().wallMs();
    assertThat(
            streams.shard.log().stream().map(entry -> hex(Objects.requireNonNull(entry.record()))))
        .containsExactlyElementsOf(
            Stream.of(
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTopologyRecord(
                        GROUP,
                        StreamsCoordinatorRecordHelpers.convertToStreamsGroupTopologyRecord(
                            inKafka(request.build()))),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMemberRecord(GROUP, member),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMetadataRecord(
                        GROUP, 2, hash, 0, settings, -1, -1),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentRecord(
                        GROUP, "a", tuple(tasks("0123", ""))),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentMetadataRecord(
                        GROUP, 2, nowMs),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupCurrentAssignmentRecord(
                        GROUP, member),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupCurrentAssignmentTombstoneRecord(
                        GROUP, "a"),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentTombstoneRecord(
                        GROUP, "a"),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMemberTombstoneRecord(
                        GROUP, "a"),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMetadataRecord(
                        GROUP, 3, hash, 0, settings, -1, -1),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentMetadataRecord(
                        GROUP, 3, nowMs),
                    StreamsCoordinatorRecordHelpers
                        .newStreamsGroupTargetAssignmentMetadataTombstoneRecord(GROUP),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupEpochTombstoneRecord(GROUP),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTopologyRecordTombstone(GROUP))
                .map(this::hex)
                .toList());
  }

  private static Map<String, Set<Integer>> partitions(SortedSet<TaskId> tasks) {
    return tasks.isEmpty()
        ? Map.of()
        : Map.of("0", tasks.stream().map(TaskId::partition).collect(Collectors.toSet()));
  }

  private static TasksTuple tuple(TaskAssignment tasks) {
    return new TasksTuple(partitions(tasks.active()), partitions(tasks.standby()), Map.of());
  }

  private static TasksTupleWithEpochs withEpochs(TaskAssignment tasks, int epoch) {
    Map<Integer, Integer> epochs =
        tasks.active().stream().collect(Collectors.toMap(TaskId::partition, _ -> epoch));
    return new TasksTupleWithEpochs(
        epochs.isEmpty() ? Map.of() : Map.of("0", epochs), partitions(tasks.standby()), Map.of());
  }

  /// Some of the tasks 0 to 3 that `taken` does not have, each in a random role.
  private static TaskAssignment someTasks(SplittableRandom random, TaskAssignment taken) {
    TaskAssignment tasks = tasks("", "");
    for (TaskId task : tasks("0123", "").active()) {
      int role = random.nextInt(3);
      if (role < 2 && !taken.contains(task)) {
        (role == 0 ? tasks.active() : tasks.standby()).add(task);
      }
    }
    return tasks;
  }

  @Test
  void reconciliationTakesKafkasSteps() {
    for (int seed = 0; seed < CASES; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      MemberTasks ours = MemberTasks.NEW;
      StreamsGroupMember theirs =
          StreamsGroupMember.Builder.withDefaults("a").setProcessId("p").build();
      TaskAssignment target = TaskAssignment.EMPTY;
      int epoch = 0;
      for (int step = 0; step < 6; step++) {
        if (step == 0 || random.nextBoolean()) {
          target = someTasks(random, TaskAssignment.EMPTY);
          epoch += 1 + random.nextInt(2);
        }
        MemberTasks own = ours;
        TaskAssignment sibling = someTasks(random, new TaskAssignment(own.held(), new TreeSet<>()));
        TaskAssignment remote =
            someTasks(
                random,
                new TaskAssignment(new TreeSet<>(own.activeSince().keySet()), sibling.active()));
        TaskAssignment reported =
            random.nextBoolean()
                ? own.assigned()
                : random.nextBoolean() ? null : someTasks(random, TaskAssignment.EMPTY);
        TaskReconciliation.Others others =
            new TaskReconciliation.Others() {
              @Override
              public boolean isActiveElsewhere(TaskId task) {
                return sibling.active().contains(task) || remote.active().contains(task);
              }

              @Override
              public boolean isInSameProcess(TaskId task) {
                return sibling.contains(task);
              }
            };
        // Kafka also counts the tasks that the member itself has just given up, and so makes it
        // wait
        // for one more heartbeat if it gets them back.
        TaskAssignment local = own.assigned();
        theirs =
            new CurrentAssignmentBuilder(theirs)
                .withTargetAssignment(epoch, tuple(target))
                .withOwnedAssignment(reported == null ? null : tuple(reported))
                .withCurrentActiveTaskProcessId(
                    (id, index) ->
                        local.active().contains(new TaskId(id, index))
                                || sibling.active().contains(new TaskId(id, index))
                            ? "p"
                            : remote.active().contains(new TaskId(id, index)) ? "q" : null)
                .withCurrentStandbyTaskProcessIds(
                    (id, index) ->
                        local.standby().contains(new TaskId(id, index))
                                || sibling.standby().contains(new TaskId(id, index))
                            ? Set.of("p")
                            : Set.of())
                .withCurrentWarmupTaskProcessIds((_, _) -> Set.of())
                .build();
        ours = new TaskReconciliation(own, epoch, target, others, reported).next();

        // Kafka also overwrites the previous epoch when the epoch stays.
        StreamsGroupMember expected =
            new StreamsGroupMember.Builder(theirs)
                .setPreviousMemberEpoch(ours.previousEpoch())
                .build();
        StateRecord record = StreamsRecords.current(GROUP, "a", ours);
        assertThat(hex(record))
            .as("seed %d, step %d", seed, step)
            .isEqualTo(
                hex(
                    StreamsCoordinatorRecordHelpers.newStreamsGroupCurrentAssignmentRecord(
                        GROUP, expected)));
        assertThat(
                StreamsRecords.tasksOf(
                    (StreamsGroupCurrentMemberAssignmentValue)
                        Objects.requireNonNull(record.value())))
            .isEqualTo(ours);
      }
    }
  }

  /// Subtopologies in a random order, each of which reads source topics, or what earlier ones
  /// write.
  private static Subtopology[] someTopology(
      SplittableRandom random, Map<String, Integer> existing) {
    List<Integer> ids =
        new ArrayList<>(IntStream.range(0, 1 + random.nextInt(14)).boxed().toList());
    Collections.shuffle(ids, random);
    int fixed = random.nextBoolean() ? 0 : 1 + random.nextInt(3);
    Deque<String> unread = new ArrayDeque<>();
    List<Subtopology> all = new ArrayList<>();
    for (int id : ids) {
      List<TopicInfo> repartitioned = new ArrayList<>();
      while (!unread.isEmpty() && repartitioned.size() < 2 && random.nextInt(3) > 0) {
        repartitioned.add(internal(unread.pop(), random.nextInt(4) == 0 ? fixed : 0));
      }
      List<String> sources =
          IntStream.range(0, repartitioned.isEmpty() ? 1 + random.nextInt(2) : random.nextInt(2))
              .mapToObj(i -> "in" + id + "-" + i)
              .toList();
      sources.forEach(
          topic -> existing.put(topic, random.nextInt(60) == 0 ? 0 : 2 + random.nextInt(2)));
      List<String> sinks =
          IntStream.range(0, random.nextInt(3)).mapToObj(i -> "by" + id + "-" + i).toList();
      unread.addAll(sinks);
      // Kafka lets a fixed count anywhere decide every join of repartition topics.
      boolean isJoin = random.nextInt(4) == 0 && (fixed == 0 || !sources.isEmpty());
      all.add(
          reading(String.valueOf(id))
              .sourceTopics(sources)
              .repartitionSourceTopics(repartitioned)
              .repartitionSinkTopics(sinks)
              .stateChangelogTopics(
                  random.nextBoolean() ? List.of(internal("log" + id, 0)) : List.of())
              .copartitionGroups(
                  isJoin
                      ? List.of(
                          CopartitionGroup.builder()
                              .sourceTopics(indexes(sources))
                              .repartitionSourceTopics(indexes(repartitioned))
                              .build())
                      : List.of())
              .build());
    }
    return all.toArray(Subtopology[]::new);
  }

  private static List<Short> indexes(List<?> list) {
    return IntStream.range(0, list.size()).mapToObj(i -> (short) i).toList();
  }

  /// An image that knows only partition counts, which is all that Kafka asks it for here.
  private static CoordinatorMetadataImage imageOf(Map<String, Integer> counts) {
    ClassLoader loader = CoordinatorMetadataImage.class.getClassLoader();
    return (CoordinatorMetadataImage)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {CoordinatorMetadataImage.class},
            (_, _, name) ->
                Optional.ofNullable(counts.get((String) name[0]))
                    .filter(count -> count > 0)
                    .map(
                        count ->
                            Proxy.newProxyInstance(
                                loader,
                                new Class<?>[] {CoordinatorMetadataImage.TopicMetadata.class},
                                (_, _, _) -> count)));
  }

  @Test
  void partitionCountsAndStatusesAreKafkas() {
    Set<Byte> seen = new TreeSet<>();
    for (int seed = 0; seed < CASES; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, Integer> existing = new HashMap<>();
      StreamsGroupHeartbeatRequest request = join("a", someTopology(random, existing)).build();
      Topology topology = Topology.of(Objects.requireNonNull(request.topology()));
      // Before and after the internal topics are created.
      for (int round = 0; round < 2; round++) {
        ConfiguredTopology theirs =
            InternalTopicManager.configureTopics(
                NOPLogger.NOP_LOGGER,
                GROUP,
                "a",
                0,
                StreamsTopology.fromHeartbeatRequest(inKafka(request)),
                imageOf(existing),
                Time.SYSTEM);
        ResolvedTopology ours =
            ResolvedTopology.of(topology, topic -> existing.getOrDefault(topic, 0), Long.MAX_VALUE);
        byte status =
            Optional.ofNullable(ours.problem())
                .map(problem -> problem.statusCode())
                .orElse((byte) -1);
        seen.add(status);
        assertThat(status)
            .as("seed %d", seed)
            .isEqualTo(
                theirs.topicConfigurationException().map(e -> e.status().code()).orElse((byte) -1));
        assertThat(ours.missing().stream().map(topic -> topic.name() + ":" + topic.numPartitions()))
            .as("seed %d", seed)
            .containsExactlyInAnyOrderElementsOf(
                theirs.internalTopicsToBeCreated().values().stream()
                    .map(topic -> topic.name() + ":" + topic.numPartitions())
                    .toList());
        ours.taskCounts()
            .forEach(
                (id, count) ->
                    assertThat(
                            Objects.requireNonNull(theirs.subtopologies().orElseThrow().get(id))
                                .numberOfTasks())
                        .isEqualTo(count));
        ours.missing()
            .forEach(
                topic ->
                    existing.put(
                        topic.name(), topic.numPartitions() + (random.nextInt(30) == 0 ? 1 : 0)));
      }
    }
    assertThat(seen).hasSize(4);
  }
}
