package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Topic;
import io.millrace.metadata.Trash;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A group machine, with helpers for the requests of classic members.
public final class ClassicShard {
  public static final String GROUP = "g";
  public static final String TOPIC = "t";
  public static final int SESSION_MS = 10_000;
  public static final int REBALANCE_MS = 60_000;

  /// Just over one session timeout.
  public static final Duration SESSION = Duration.ofMillis(SESSION_MS + 1);

  public static final Duration REBALANCE = Duration.ofMillis(REBALANCE_MS + 1);

  public final TreeMap<String, String> settings = new TreeMap<>();
  public final TestShard<GroupMachine> shard;

  /// The largest computation that a command runs inline.
  public long maxCommandSteps = 100_000;

  private ClusterImage image = ClusterImage.EMPTY;
  private int freshIds;
  private int topicIds;

  public ClassicShard() {
    settings.put("group.initial.rebalance.delay.ms", "0");
    GroupSettings groupSettings =
        new GroupSettings() {
          @Override
          public Config broker() {
            return Config.of(BrokerConfigs.table(), settings);
          }

          @Override
          public Config group(String groupId) {
            return Config.of(OtherConfigs.group(), new TreeMap<>());
          }

          @Override
          public long maxCommandSteps() {
            return maxCommandSteps;
          }
        };
    shard = new TestShard<>(context -> new GroupMachine(context, groupSettings, () -> image));
    createTopic(TOPIC);
  }

  public Uuid createTopic(String name) {
    return createTopic(name, 4);
  }

  public Uuid createTopic(String name, int partitions) {
    Uuid id = new Uuid(1, ++topicIds);
    List<MetadataRecord> records = new ArrayList<>();
    records.add(TopicRecord.builder().name(name).topicId(id).build());
    for (int i = 0; i < partitions; i++) {
      records.add(ConsumerShard.partition(id, i));
    }
    change(records);
    return id;
  }

  public void deleteTopic(String name) {
    Uuid id = image.topic(name).orElseThrow().id();
    change(List.of(RemoveTopicRecord.builder().topicId(id).build()));
  }

  /// Deletes a topic into the trash. Returns what undeletes it under a name.
  public Consumer<String> trashTopic(String name) {
    Uuid id = image.topic(name).orElseThrow().id();
    change(List.of(Trash.recordToAdd(id, 0)));
    DeletedTopic deleted = image.topics().trash().find(id).orElseThrow();
    return newName -> change(deleted.recordsToCreate(newName, deleted.topic().partitions()));
  }

  public void emptyTrash() {
    change(
        image.topics().trash().topics().keySet().stream()
            .<MetadataRecord>map(Trash::recordToDrop)
            .toList());
  }

  public void growTopic(String name, int partitions) {
    Topic topic = image.topic(name).orElseThrow();
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = topic.partitionCount(); i < partitions; i++) {
      records.add(ConsumerShard.partition(topic.id(), i));
    }
    change(records);
  }

  private void change(List<MetadataRecord> records) {
    ClusterImage before = image;
    for (MetadataRecord record : records) {
      image = image.apply(image.offset() + 1, 1, record);
    }
    shard.onMetadata(ImageDelta.between(before, image));
  }

  public ClassicGroup group() {
    return group(GROUP);
  }

  public ClassicGroup group(String id) {
    if (MachineParts.of(shard.machine()).groups().find(id) instanceof ClassicGroup group) {
      return group;
    }
    throw new AssertionError("no classic group " + id);
  }

  public boolean hasGroup() {
    return MachineParts.of(shard.machine()).groups().find(GROUP) != null;
  }

  public ClassicState state() {
    return group().classicState();
  }

  /// A JoinGroup of a consumer with two assignors.
  public static JoinGroupRequest.Builder joining(String memberId) {
    return JoinGroupRequest.builder()
        .groupId(GROUP)
        .memberId(memberId)
        .groupInstanceId(null)
        .sessionTimeoutMs(SESSION_MS)
        .rebalanceTimeoutMs(REBALANCE_MS)
        .protocolType("consumer")
        .protocols(List.of(protocol("range", TOPIC), protocol("roundrobin", TOPIC)));
  }

  public static JoinGroupRequest.JoinGroupRequestProtocol protocol(String name, String... topics) {
    return JoinGroupRequest.JoinGroupRequestProtocol.builder()
        .name(name)
        .metadata(subscription(topics))
        .build();
  }

  /// As consumers write it, in version 0.
  public static ByteBuffer subscription(String... topics) {
    ByteBuffer buffer = ByteBuffer.allocate(1_000).putShort((short) 0).putInt(topics.length);
    for (String topic : topics) {
      byte[] bytes = topic.getBytes(StandardCharsets.UTF_8);
      buffer.putShort((short) bytes.length).put(bytes);
    }
    return buffer.putInt(-1).flip();
  }

  public Answer<JoinGroupResponse> join(JoinGroupRequest.Builder request, int version) {
    Caller caller = new Caller((short) version, "client", "/127.0.0.1", String.valueOf(++freshIds));
    JoinGroupRequest built = request.build();
    return shard.submit(new GroupCommand.Join(built, caller));
  }

  public Answer<JoinGroupResponse> join(JoinGroupRequest.Builder request) {
    return join(request, 9);
  }

  /// Sends a JoinGroup and returns its immediate response.
  public JoinGroupResponse joinNow(JoinGroupRequest.Builder request) {
    return shard.result(join(request));
  }

  public ErrorCode joinError(JoinGroupRequest.Builder request) {
    return ErrorCode.forCode(joinNow(request).errorCode());
  }

  /// An id for a new member (KIP-394).
  public String newId() {
    JoinGroupResponse response = joinNow(joining(""));
    if (response.errorCode() != ErrorCode.MEMBER_ID_REQUIRED.code()) {
      throw new AssertionError("no member id: " + response);
    }
    return response.memberId();
  }

  /// Creates a stable group of this size; returns the member ids in join order.
  public List<String> stableGroup(int size) {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      ids.add(newId());
    }
    rebalance(ids);
    return ids;
  }

  /// All members join and sync.
  private void rebalance(List<String> ids) {
    ids.forEach(id -> join(joining(id)));
    if (ids.size() > 1) {
      // The first member formed the group without delay; it rejoins because others have joined.
      join(joining(ids.getFirst()));
    }
    ids.forEach(id -> sync(id, group().generation()));
  }

  public static SyncGroupRequest.Builder syncing(String memberId, int generation) {
    return SyncGroupRequest.builder()
        .groupId(GROUP)
        .memberId(memberId)
        .generationId(generation)
        .groupInstanceId(null)
        .protocolType("consumer")
        .protocolName("range");
  }

  /// Sends a SyncGroup. The leader's assigns each member its own id.
  public Answer<SyncGroupResponse> sync(String memberId, int generation) {
    List<SyncGroupRequest.SyncGroupRequestAssignment> assignments = new ArrayList<>();
    if (group().isLeader(memberId)) {
      for (ClassicMember member : group().members()) {
        assignments.add(
            SyncGroupRequest.SyncGroupRequestAssignment.builder()
                .memberId(member.id())
                .assignment(bytes("work of " + member.id()))
                .build());
      }
    }
    return sync(syncing(memberId, generation).assignments(assignments));
  }

  public Answer<SyncGroupResponse> sync(SyncGroupRequest.Builder request) {
    SyncGroupRequest built = request.build();
    return shard.submit(new GroupCommand.Sync(built, (short) 5));
  }

  public ErrorCode syncError(SyncGroupRequest.Builder request) {
    return ErrorCode.forCode(shard.result(sync(request)).errorCode());
  }

  public static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  public ErrorCode heartbeat(String memberId, int generation) {
    return heartbeat(memberId, null, generation);
  }

  public ErrorCode heartbeat(String memberId, @Nullable String instanceId, int generation) {
    HeartbeatRequest request =
        HeartbeatRequest.builder()
            .groupId(GROUP)
            .memberId(memberId)
            .groupInstanceId(instanceId)
            .generationId(generation)
            .build();
    return ErrorCode.forCode(shard.ask(new GroupCommand.Heartbeat(request)).errorCode());
  }

  public LeaveGroupResponse leave(LeaveGroupRequest.MemberIdentity... members) {
    LeaveGroupRequest request =
        LeaveGroupRequest.builder().groupId(GROUP).members(List.of(members)).build();
    return shard.ask(new GroupCommand.Leave(request));
  }

  public static LeaveGroupRequest.MemberIdentity leaving(
      String memberId, @Nullable String instanceId) {
    return LeaveGroupRequest.MemberIdentity.builder()
        .memberId(memberId)
        .groupInstanceId(instanceId)
        .build();
  }

  public static OffsetCommitRequest.Builder committing(String groupId, int partition, long offset) {
    return OffsetCommitRequest.builder()
        .groupId(groupId)
        .topics(
            List.of(
                OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                    .name(TOPIC)
                    .partitions(List.of(offset(partition, offset).build()))
                    .build()));
  }

  public static OffsetCommitRequest.Builder committing(
      String groupId, int partition, long offset, String memberId, int generation) {
    return committing(groupId, partition, offset)
        .memberId(memberId)
        .generationIdOrMemberEpoch(generation);
  }

  public static OffsetCommitRequest.OffsetCommitRequestPartition.Builder offset(
      int partition, long offset) {
    return OffsetCommitRequest.OffsetCommitRequestPartition.builder()
        .partitionIndex(partition)
        .committedOffset(offset)
        .committedMetadata("why");
  }

  public ErrorCode commit(OffsetCommitRequest.Builder request) {
    return commit(request, 9);
  }

  /// The error of the first partition.
  public ErrorCode commit(OffsetCommitRequest.Builder request, int version) {
    OffsetCommitRequest built = request.build();
    return ErrorCode.forCode(
        shard
            .ask(new GroupCommand.Commit(built, (short) version))
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  public static TxnOffsetCommitRequest.Builder committingInTransaction(
      long producerId, int partition, long offset) {
    return TxnOffsetCommitRequest.builder()
        .transactionalId("tx")
        .groupId(GROUP)
        .producerId(producerId)
        .producerEpoch((short) 0)
        .groupInstanceId(null)
        .topics(
            List.of(
                TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic.builder()
                    .name(TOPIC)
                    .partitions(
                        List.of(
                            TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition.builder()
                                .partitionIndex(partition)
                                .committedOffset(offset)
                                .committedMetadata(null)
                                .build()))
                    .build()));
  }

  public long verify(long producerId) {
    return shard.ask(new GroupCommand.BeginVerification(producerId));
  }

  public ErrorCode commitInTransaction(TxnOffsetCommitRequest.Builder request, long verification) {
    TxnOffsetCommitRequest built = request.build();
    return ErrorCode.forCode(
        shard
            .ask(new GroupCommand.CommitInTransaction(built, (short) 5, verification))
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  public ErrorCode commitInTransaction(long producerId, int partition, long offset) {
    return commitInTransaction(
        committingInTransaction(producerId, partition, offset), verify(producerId));
  }

  public void endTransaction(long producerId, boolean isCommit) {
    shard.submit(
        (machine, now) ->
            Decision.reply(isCommit)
                .ending(new Machine.EndMarker(producerId, (short) 0, 0, isCommit)));
  }

  public OffsetFetchResponse.OffsetFetchResponsePartitions fetch(
      String groupId, int partition, boolean requireStable) {
    OffsetFetchRequest.OffsetFetchRequestGroup request =
        OffsetFetchRequest.OffsetFetchRequestGroup.builder()
            .groupId(groupId)
            .topics(
                List.of(
                    OffsetFetchRequest.OffsetFetchRequestTopics.builder()
                        .name(TOPIC)
                        .partitionIndexes(List.of(partition))
                        .build()))
            .build();
    return shard
        .ask(new GroupCommand.Fetch(request, requireStable, (short) 9))
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  public long offsetOf(int partition) {
    return fetch(GROUP, partition, false).committedOffset();
  }
}
