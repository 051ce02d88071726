package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Command;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.classic.ClassicTimeout;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.consumer.ConsumerTimeout;
import io.millrace.coordinator.group.consumer.TopicSearch;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.coordinator.group.offset.OffsetTimeout;
import io.millrace.coordinator.group.share.ShareTimeout;
import io.millrace.coordinator.group.share.StateWork;
import io.millrace.coordinator.group.streams.StreamsShard;
import io.millrace.coordinator.group.streams.StreamsTimeout;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A rejected decision leaves no trace, for any command: the group machine behaves like a twin that
/// never got the command.
///
/// The commands are taken from the sealed types, so a new one needs an example here.
class RefusedCommandTest {
  private static final int TINY = 1;
  private static final int AMPLE = 1024 * 1024;
  private static final long PRODUCER = 7;

  /// Groups of both kinds in all states, with requests that wait.
  private static final class Situation {
    final ClassicShard cluster = new ClassicShard();
    final TestShard<GroupMachine> shard = cluster.shard;
    final List<Answer<?>> waiting = new ArrayList<>();
    final StreamsGroupHeartbeatResponse assignedTasks = assignTasks();

    final String stable = joinNow("stable", "a");

    /// The only member of a group that does nothing later, so that its session can be seen to end.
    final String quiet = joinNow("quiet", "a");

    final String completing = joinNow("completing", "a");
    final String preparing = joinNow("preparing", "a");
    final long verification;
    private int fresh;

    Situation() {
      sync("stable", stable, 1);
      sync("quiet", quiet, 1);
      sync("preparing", preparing, 1);
      waiting.add(join("preparing", "b"));
      heartbeat(ConsumerShard.join("a", ClassicShard.TOPIC).groupId("consumers"));
      heartbeat(ConsumerShard.join("a", ClassicShard.TOPIC).groupId("large"));
      shard.advance(Duration.ofSeconds(2));
      computeTarget("large");
      heartbeat(ConsumerShard.join("b", ClassicShard.TOPIC).groupId("consumers"));
      heartbeat(ConsumerShard.beat("a", 2).groupId("consumers"));
      heartbeat(ConsumerShard.join("c", ClassicShard.TOPIC).groupId("consumers"));
      heartbeat(ConsumerShard.join("a", ClassicShard.TOPIC).groupId("left"));
      heartbeat(ConsumerShard.beat("a", -1).groupId("left"));
      cluster.commit(ClassicShard.committing("kept", 0, 5));
      cluster.commitInTransaction(PRODUCER, 1, 6);
      verification = cluster.verify(PRODUCER);
      cluster.createTopic("deleted");
      cluster.commit(
          OffsetCommitRequest.builder()
              .groupId("kept")
              .topics(
                  List.of(
                      OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                          .name("deleted")
                          .partitions(List.of(ClassicShard.offset(0, 3).build()))
                          .build())));
      cluster.deleteTopic("deleted");
      streams(joinStreams("b").groupId("tasks"));
      streams(StreamsShard.beat("a", assignedTasks.memberEpoch()).groupId("tasks"));
      streams(joinStreams("c").groupId("tasks"));
      streams(joinStreams("a").groupId("delayed"));
      shard.ask(share("sharing", "a", 0));
      shard.ask(new ShareCommand.BeginAlter("idle", List.of(ClassicShard.TOPIC)));
    }

    /// Comes first, because it lets time pass.
    private StreamsGroupHeartbeatResponse assignTasks() {
      streams(joinStreams("a").groupId("tasks"));
      shard.advance(Duration.ofSeconds(3));
      return streams(StreamsShard.beat("a", 1).groupId("tasks"));
    }

    private StreamsGroupHeartbeatResponse streams(StreamsGroupHeartbeatRequest.Builder request) {
      return shard.ask(new StreamsCommand.Heartbeat(request.build(), caller(1))).response();
    }

    /// Starts computing a target assignment in a task, and leaves it running.
    private void computeTarget(String group) {
      long before = cluster.maxCommandSteps;
      cluster.maxCommandSteps = 0;
      heartbeat(ConsumerShard.join("b", ClassicShard.TOPIC).groupId(group));
      cluster.maxCommandSteps = before;
    }

    Caller caller(int version) {
      return new Caller((short) version, "client", "/127.0.0.1", "fresh-" + ++fresh);
    }

    /// A JoinGroup of a static member.
    static JoinGroupRequest joining(String group, String instance) {
      return ClassicShard.joining("").groupId(group).groupInstanceId(instance).build();
    }

    private Answer<JoinGroupResponse> join(String group, String instance) {
      return shard.submit(new GroupCommand.Join(joining(group, instance), caller(9)));
    }

    private String joinNow(String group, String instance) {
      return shard.result(join(group, instance)).memberId();
    }

    static SyncGroupRequest syncing(String group, String member, int generation) {
      return ClassicShard.syncing(member, generation).groupId(group).build();
    }

    private void sync(String group, String member, int generation) {
      shard.ask(new GroupCommand.Sync(syncing(group, member, generation), (short) 5));
    }

    private void heartbeat(ConsumerGroupHeartbeatRequest.Builder request) {
      shard.ask(new GroupCommand.ConsumerHeartbeat(request.build(), caller(1)));
    }

    /// The machine's later behaviour, as clients, timers and the log see it.
    List<Object> future() {
      List<Object> seen = new ArrayList<>(look());
      seen.add(heartbeatOf("stable", stable));
      seen.add(heartbeatOf("preparing", preparing));
      seen.add(streams(StreamsShard.beat("b", 3).groupId("tasks")));
      seen.add(streams(StreamsShard.beat("a", 1).groupId("delayed")));
      seen.add(shard.ask(share("sharing", "a", 2)));
      seen.add(shard.ask(share("new", "a", 0)));
      sync("completing", completing, 1);
      waiting.add(join("stable", "c"));
      waiting.add(join("preparing", "a"));
      seen.add(
          cluster.commitInTransaction(
              ClassicShard.committingInTransaction(PRODUCER, 2, 8), verification));
      seen.add(cluster.verify(PRODUCER));
      for (int seconds : new int[] {0, 1, 9, 50, 60, 600, 700_000}) {
        shard.advance(Duration.ofSeconds(seconds));
        seen.addAll(look());
      }
      seen.add(List.copyOf(shard.log()));
      return seen;
    }

    private Object heartbeatOf(String group, String member) {
      return shard.ask(new GroupCommand.Heartbeat(beating(group, member)));
    }

    static HeartbeatRequest beating(String group, String member) {
      return HeartbeatRequest.builder()
          .groupId(group)
          .memberId(member)
          .groupInstanceId(null)
          .generationId(1)
          .build();
    }

    private List<Object> look() {
      List<Object> seen = new ArrayList<>();
      seen.add(shard.timers());
      seen.add(shard.machine().hardState().toString());
      for (Answer<?> answer : waiting) {
        seen.add(answer.isReady() ? String.valueOf(shard.result(answer)) : "waits");
      }
      seen.add(shard.ask(new GroupCommand.ListAll(ListGroupsRequest.builder().build())));
      seen.add(shard.ask(new StreamsCommand.Describe("tasks")));
      for (String group :
          List.of("stable", "quiet", "completing", "preparing", "consumers", "large")) {
        seen.add(shard.ask(new GroupCommand.DescribeClassic(group, (short) 6)));
        seen.add(shard.ask(new GroupCommand.DescribeConsumer(group)));
      }
      return seen;
    }
  }

  /// Creates a command for a situation.
  @FunctionalInterface
  private interface Example {
    Command<GroupMachine, ?> in(Situation situation);
  }

  private static final Map<Class<?>, List<Example>> EXAMPLES = new LinkedHashMap<>();

  private static void example(Class<?> kind, Example... examples) {
    EXAMPLES.put(kind, List.of(examples));
  }

  private static Example join(String group, String instance) {
    return s -> new GroupCommand.Join(Situation.joining(group, instance), s.caller(9));
  }

  private static Example consumerHeartbeat(
      String group, ConsumerGroupHeartbeatRequest.Builder request) {
    ConsumerGroupHeartbeatRequest built = request.groupId(group).build();
    return s -> new GroupCommand.ConsumerHeartbeat(built, s.caller(1));
  }

  private static Example leave(String group, String instance) {
    LeaveGroupRequest request =
        LeaveGroupRequest.builder()
            .groupId(group)
            .members(List.of(ClassicShard.leaving("", instance)))
            .build();
    return _ -> new GroupCommand.Leave(request);
  }

  /// Lets the compiler infer the type of the answer.
  private static <A> Command<GroupMachine, A> command(Command<GroupMachine, A> command) {
    return command;
  }

  private static Example classic(ClassicTimeout timeout) {
    return _ -> command((machine, now) -> machine.classic.onTimeout(timeout, now));
  }

  private static Example consumer(ConsumerTimeout timeout) {
    return _ -> command((machine, now) -> machine.consumers.onTimeout(timeout, now));
  }

  private static Example offset(OffsetTimeout timeout) {
    return _ -> command((machine, now) -> machine.offsets.onTimeout(timeout, now));
  }

  static {
    example(
        GroupCommand.Join.class,
        s -> new GroupCommand.Join(ClassicShard.joining("").groupId("new").build(), s.caller(9)),
        join("new", "x"),
        join("stable", "a"),
        join("stable", "x"),
        join("completing", "a"),
        join("preparing", "a"),
        join("left", "x"),
        join("consumers", "x"));
    example(
        GroupCommand.Sync.class,
        s -> sync("quiet", s.quiet),
        s -> sync("completing", s.completing),
        s -> sync("preparing", s.preparing));
    example(
        GroupCommand.Heartbeat.class,
        s -> new GroupCommand.Heartbeat(Situation.beating("quiet", s.quiet)),
        s -> new GroupCommand.Heartbeat(Situation.beating("preparing", s.preparing)));
    example(
        GroupCommand.Leave.class,
        leave("stable", "a"),
        leave("completing", "a"),
        leave("preparing", "a"),
        leave("preparing", "b"));
    example(
        GroupCommand.ConsumerHeartbeat.class,
        consumerHeartbeat("new", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("stable", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("preparing", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("kept", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("consumers", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("large", ConsumerShard.join("x", ClassicShard.TOPIC)),
        consumerHeartbeat("consumers", ConsumerShard.beat("b", 3)),
        consumerHeartbeat("consumers", ConsumerShard.beat("a", 2).topicPartitions(List.of())),
        consumerHeartbeat("consumers", ConsumerShard.beat("a", -1)));
    example(
        GroupCommand.DescribeClassic.class,
        _ -> new GroupCommand.DescribeClassic("stable", (short) 6));
    example(
        GroupCommand.DescribeConsumer.class, _ -> new GroupCommand.DescribeConsumer("consumers"));
    example(
        GroupCommand.ListAll.class,
        _ -> new GroupCommand.ListAll(ListGroupsRequest.builder().build()));
    example(GroupCommand.Count.class, _ -> new GroupCommand.Count());
    example(GroupCommand.GetNextStatuses.class, _ -> new GroupCommand.GetNextStatuses("", true));
    example(GroupCommand.GetStatus.class, _ -> new GroupCommand.GetStatus("consumers"));
    example(
        GroupCommand.Delete.class,
        _ -> new GroupCommand.Delete("kept"),
        _ -> new GroupCommand.Delete("left"));
    example(
        GroupCommand.Commit.class,
        _ -> commit("kept", "", -1),
        _ -> commit("new", "", -1),
        s -> commit("stable", s.stable, 1));
    example(
        GroupCommand.BeginVerification.class, _ -> new GroupCommand.BeginVerification(PRODUCER));
    example(
        GroupCommand.CheckVerification.class,
        s -> new GroupCommand.CheckVerification(s.verification));
    example(
        GroupCommand.GiveUpVerification.class,
        s -> new GroupCommand.GiveUpVerification(s.verification));
    example(
        GroupCommand.CommitInTransaction.class,
        s ->
            new GroupCommand.CommitInTransaction(
                ClassicShard.committingInTransaction(PRODUCER, 3, 9).build(),
                (short) 5,
                s.verification));
    example(
        GroupCommand.EndTransaction.class,
        _ ->
            new GroupCommand.EndTransaction(
                new Machine.EndMarker(PRODUCER, (short) 1, 0, true),
                (short) 2,
                () -> new GroupCommand.MarkerInLog(ErrorCode.NONE, false)));
    example(
        GroupCommand.Fetch.class,
        _ ->
            new GroupCommand.Fetch(
                OffsetFetchRequest.OffsetFetchRequestGroup.builder()
                    .groupId("kept")
                    .topics(null)
                    .build(),
                true,
                (short) 9));
    example(
        GroupCommand.DeleteOffsets.class,
        _ ->
            new GroupCommand.DeleteOffsets(
                OffsetDeleteRequest.builder()
                    .groupId("kept")
                    .topics(
                        List.of(
                            OffsetDeleteRequest.OffsetDeleteRequestTopic.builder()
                                .name(ClassicShard.TOPIC)
                                .partitions(
                                    List.of(
                                        OffsetDeleteRequest.OffsetDeleteRequestPartition.builder()
                                            .partitionIndex(0)
                                            .build()))
                                .build()))
                    .build()));
    example(
        ClassicTimeout.Session.class,
        s -> classic(new ClassicTimeout.Session("stable", s.stable)).in(s),
        s -> classic(new ClassicTimeout.Session("completing", s.completing)).in(s));
    example(
        ClassicTimeout.MoreMembers.class,
        classic(new ClassicTimeout.MoreMembers("preparing", 1, 1)));
    example(ClassicTimeout.Joins.class, classic(new ClassicTimeout.Joins("preparing")));
    example(ClassicTimeout.Syncs.class, classic(new ClassicTimeout.Syncs("completing", 1)));
    example(
        ConsumerTimeout.Member.class,
        consumer(
            new ConsumerTimeout.Member(
                "consumers", "a", new Reason(Cause.SESSION_TIMEOUT, "is silent"))));
    example(
        ConsumerTimeout.Revocation.class,
        consumer(new ConsumerTimeout.Revocation("consumers", "a", 2)));
    example(
        ConsumerTimeout.NextAssignment.class,
        s -> {
          s.cluster.settings.put("group.consumer.max.assignment.interval.ms", "0");
          return consumer(new ConsumerTimeout.NextAssignment("consumers")).in(s);
        });
    example(ConsumerTimeout.Computed.class, s -> s.shard.computed());
    TopicSearch search = new TopicSearch("consumers", "t.*", 0, List.of(), 0, List.of());
    example(ConsumerTimeout.Searched.class, consumer(new ConsumerTimeout.Searched(search, search)));
    example(OffsetTimeout.Expiry.class, offset(new OffsetTimeout.Expiry("")));
    example(OffsetTimeout.DeletedTopics.class, offset(new OffsetTimeout.DeletedTopics()));
    example(OffsetTimeout.Moves.class, offset(new OffsetTimeout.Moves("", null)));
    example(
        OffsetTimeout.GroupDeletion.class,
        s ->
            offset(
                    new OffsetTimeout.GroupDeletion(
                        "kept", s.shard.submit(new GroupCommand.Delete("nothing"))))
                .in(s));
  }

  private static StreamsGroupHeartbeatRequest.Builder joinStreams(String member) {
    return StreamsShard.join(member, StreamsShard.reading("0", ClassicShard.TOPIC).build());
  }

  private static Example streamsHeartbeat(
      String group, StreamsGroupHeartbeatRequest.Builder request) {
    StreamsGroupHeartbeatRequest built = request.groupId(group).build();
    return s -> new StreamsCommand.Heartbeat(built, s.caller(1));
  }

  private static Example streamsTimeout(StreamsTimeout timeout) {
    return _ -> command((machine, now) -> machine.streams.onTimeout(timeout, now));
  }

  static {
    example(
        StreamsCommand.Heartbeat.class,
        streamsHeartbeat("new", joinStreams("x")),
        streamsHeartbeat("kept", joinStreams("x")),
        streamsHeartbeat(
            "tasks",
            StreamsShard.owning("a", 2, TaskAssignment.EMPTY)
                .shutdownApplication(true)
                .taskOffsets(List.of(StreamsGroupHeartbeatRequest.TaskOffset.builder().build()))),
        streamsHeartbeat("tasks", StreamsShard.beat("a", -1).shutdownApplication(true)));
    example(StreamsCommand.Describe.class, _ -> new StreamsCommand.Describe("tasks"));
    example(StreamsTimeout.Session.class, streamsTimeout(new StreamsTimeout.Session("tasks", "b")));
    example(
        StreamsTimeout.Revocation.class,
        streamsTimeout(new StreamsTimeout.Revocation("tasks", "a", 2)));
    example(
        StreamsTimeout.InitialDelay.class,
        streamsTimeout(new StreamsTimeout.InitialDelay("delayed")));
    example(
        StreamsTimeout.NextAssignment.class,
        streamsTimeout(new StreamsTimeout.NextAssignment("tasks")));
    example(
        StreamsTimeout.Computed.class,
        s -> {
          s.shard.finishComputations();
          s.cluster.maxCommandSteps = 0;
          s.shard.submit(
              (machine, now) ->
                  machine.streams.onTimeout(new StreamsTimeout.InitialDelay("delayed"), now));
          return s.shard.computed();
        });
  }

  private static ShareCommand.Heartbeat share(String group, String member, int epoch) {
    return new ShareCommand.Heartbeat(
        ShareGroupHeartbeatRequest.builder()
            .groupId(group)
            .memberId(member)
            .memberEpoch(epoch)
            .subscribedTopicNames(List.of(ClassicShard.TOPIC))
            .build(),
        new Caller((short) 1, "client", "/127.0.0.1", ""));
  }

  private static Example shareTimeout(ShareTimeout timeout) {
    return _ -> command((machine, now) -> machine.shares.onTimeout(timeout, now));
  }

  static {
    example(
        ShareCommand.Heartbeat.class,
        _ -> share("new", "x", 0),
        _ -> share("sharing", "b", 0),
        _ -> share("sharing", "a", -1));
    example(ShareCommand.Describe.class, _ -> new ShareCommand.Describe("sharing"));
    example(ShareCommand.ListPartitions.class, _ -> new ShareCommand.ListPartitions("sharing"));
    example(
        ShareCommand.BeginAlter.class,
        _ -> new ShareCommand.BeginAlter("new", List.of(ClassicShard.TOPIC)));
    example(ShareCommand.ClaimOverdueWork.class, _ -> new ShareCommand.ClaimOverdueWork());
    example(ShareCommand.BeginDelete.class, _ -> new ShareCommand.BeginDelete("idle", null));
    example(
        ShareCommand.Finish.class,
        _ -> new ShareCommand.Finish(new StateWork("sharing", 2, Map.of(), Map.of()), false));
    example(ShareTimeout.Session.class, shareTimeout(new ShareTimeout.Session("sharing", "a")));
    example(ShareTimeout.Review.class, shareTimeout(new ShareTimeout.Review("idle")));
    example(
        ShareTimeout.Computed.class,
        s -> {
          s.shard.advance(Duration.ofSeconds(1));
          s.cluster.maxCommandSteps = 0;
          s.shard.finishComputations();
          s.shard.ask(share("sharing", "b", 0));
          return s.shard.computed();
        });
  }

  private static GroupCommand.Sync sync(String group, String member) {
    return new GroupCommand.Sync(Situation.syncing(group, member, 1), (short) 5);
  }

  private static GroupCommand.Commit commit(String group, String member, int generation) {
    return new GroupCommand.Commit(
        ClassicShard.committing(group, 2, 7, member, generation).build(), (short) 9);
  }

  /// The types of all requests and of each part's timeouts.
  private static Set<Class<?>> kinds() {
    Set<Class<?>> kinds = new LinkedHashSet<>(List.of(GroupCommand.class.getPermittedSubclasses()));
    kinds.addAll(List.of(StreamsCommand.class.getPermittedSubclasses()));
    kinds.addAll(List.of(ShareCommand.class.getPermittedSubclasses()));
    for (Field field : GroupMachine.class.getDeclaredFields()) {
      for (Type type : field.getType().getGenericInterfaces()) {
        if (type instanceof ParameterizedType part
            && part.getRawType() == GroupPart.class
            && part.getActualTypeArguments()[0] instanceof Class<?> timeout) {
          kinds.addAll(List.of(timeout.getPermittedSubclasses()));
        }
      }
    }
    return kinds;
  }

  @Test
  void thereIsAnExampleOfEveryCommand() {
    assertThat(EXAMPLES.keySet()).containsExactlyInAnyOrderElementsOf(kinds());
  }

  @Test
  @Tag("slow")
  void aRefusedDecisionLeavesNoTrace() {
    EXAMPLES.forEach(
        (kind, examples) -> {
          for (int i = 0; i < examples.size(); i++) {
            for (int maxBytes : new int[] {TINY, AMPLE}) {
              Situation twin = new Situation();
              Situation asked = new Situation();
              // Creating the command may use the machine, so both twins create it.
              examples.get(i).in(twin);
              asked.shard.refuse(examples.get(i).in(asked), maxBytes);
              assertThat(asked.future())
                  .as("%s, example %d, %d bytes", kind.getSimpleName(), i, maxBytes)
                  .isEqualTo(twin.future());
            }
          }
        });
  }
}
