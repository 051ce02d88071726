package io.millrace.coordinator.group.offset;

import static io.millrace.coordinator.group.classic.ClassicShard.GROUP;
import static io.millrace.coordinator.group.classic.ClassicShard.SESSION;
import static io.millrace.coordinator.group.classic.ClassicShard.TOPIC;
import static io.millrace.coordinator.group.classic.ClassicShard.committing;
import static io.millrace.coordinator.group.classic.ClassicShard.committingInTransaction;
import static io.millrace.coordinator.group.classic.ClassicShard.joining;
import static io.millrace.coordinator.group.classic.ClassicShard.offset;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.classic.ClassicMember;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetDeleteResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Offset commits, path by path.
final class OffsetsTest {
  private static final Duration RETENTION = Duration.ofDays(7);
  private static final Duration CHECK = Duration.ofMillis(600_001);

  private final ClassicShard group = new ClassicShard();

  private OffsetTable offsets() {
    return MachineParts.of(group.shard.machine()).offsets().table();
  }

  @Test
  void whoIsNoMemberMayCommitForAnEmptyGroup() {
    assertThat(group.commit(committing(GROUP, 0, 42))).isEqualTo(ErrorCode.NONE);
    assertThat(group.offsetOf(0)).isEqualTo(42);
    assertThat(group.offsetOf(1)).isEqualTo(-1);
    assertThat(group.group().protocolType()).isEmpty();
    group.shard.reload();
    assertThat(group.offsetOf(0)).isEqualTo(42);
    assertThat(group.group().state()).isEqualTo("Empty");
    group.stableGroup(1);
    assertThat(group.commit(committing(GROUP, 0, 43))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void membersAreFenced() {
    assertThat(group.commit(committing(GROUP, 0, 1).generationIdOrMemberEpoch(1), 8))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.commit(committing(GROUP, 0, 1).generationIdOrMemberEpoch(1), 9))
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    List<String> ids = group.stableGroup(2);
    int generation = group.group().generation();
    assertThat(group.commit(committing(GROUP, 0, 1, ids.get(0), generation)))
        .isEqualTo(ErrorCode.NONE);
    assertThat(group.commit(committing(GROUP, 0, 2, ids.get(0), generation - 1)))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.commit(committing(GROUP, 0, 2, "x", generation)))
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    group.join(joining(ids.get(0)));
    assertThat(group.commit(committing(GROUP, 0, 3, ids.get(1), generation)))
        .as("while the group prepares members commit what they have read")
        .isEqualTo(ErrorCode.NONE);
    group.join(joining(ids.get(1)));
    assertThat(group.commit(committing(GROUP, 0, 4, ids.get(1), generation + 1)))
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.offsetOf(0)).isEqualTo(3);
  }

  @Test
  void aCommitShowsThatAMemberIsAlive() {
    List<String> ids = group.stableGroup(1);
    for (int i = 0; i < 5; i++) {
      group.shard.advance(Duration.ofSeconds(9));
      assertThat(group.commit(committing(GROUP, 0, i, ids.get(0), 1))).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void whatCannotBeCommittedIsTold() {
    for (int missing : new int[] {-1, 4, Integer.MAX_VALUE}) {
      assertThat(group.commit(committing(GROUP, missing, 1)))
          .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(group.commitInTransaction(7, missing, 1))
          .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    assertThat(group.commit(of("nowhere", Uuid.ZERO, List.of(offset(0, 1).build()))))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(group.commit(of("", new Uuid(9, 9), List.of(offset(0, 1).build())), 10))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    assertThat(
            group.commit(
                of(
                    TOPIC,
                    Uuid.ZERO,
                    List.of(offset(0, 1).committedMetadata("x".repeat(4097)).build()))))
        .isEqualTo(ErrorCode.OFFSET_METADATA_TOO_LARGE);
    List<OffsetCommitRequest.OffsetCommitRequestPartition> many = new ArrayList<>();
    for (int i = 0; i < 1_000_000; i++) {
      many.add(offset(i % 4, 1).build());
    }
    assertThat(group.commit(of(TOPIC, Uuid.ZERO, many)))
        .isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
    assertThat(group.shard.log()).isEmpty();
    assertThat(group.hasGroup()).isFalse();
  }

  /// Some clients commit -1 for the end and -2 for the beginning, and fetch that later.
  @Test
  void negativeOffsetsAreKept() {
    for (long offset : new long[] {-1, -2, -3, Long.MIN_VALUE}) {
      assertThat(group.commit(committing(GROUP, 0, offset))).isEqualTo(ErrorCode.NONE);
      assertThat(group.commitInTransaction(7, 1, offset)).isEqualTo(ErrorCode.NONE);
      group.endTransaction(7, true);
      group.shard.reload();
      assertThat(group.offsetOf(0)).isEqualTo(offset);
      assertThat(group.offsetOf(1)).isEqualTo(offset);
    }
  }

  /// Older versions accepted them.
  @Test
  void offsetsForMissingPartitionsAreForgotten() {
    group.commit(committing(GROUP, 3, 42));
    for (int missing : new int[] {4, Integer.MAX_VALUE}) {
      writeForMissing(missing);
      assertThat(group.offsetOf(missing)).isEqualTo(-1);
    }
    assertThat(fetch(null, 10).getFirst().partitions()).hasSize(1);
    group.shard.reload();
    group.shard.advance(Duration.ZERO);
    assertThat(offsets().of(GROUP, TOPIC))
        .extracting(OffsetTable.Entry::partition)
        .containsExactly(3);
  }

  private void writeForMissing(int partition) {
    Uuid id = fetch(null, 10).getFirst().topicId();
    OffsetCommitValue value =
        OffsetCommitValue.builder().offset(5).topicId(id).expireTimestamp(-1).build();
    StateRecord record =
        CommittedOffset.record(CommittedOffset.key(GROUP, TOPIC, partition), value);
    group.shard.submit((_, _) -> Decision.write(List.of(record)));
  }

  @Test
  void offsetsForPartitionsThatAreAddedMeanwhileAreKept() {
    group.commit(committing(GROUP, 3, 42));
    writeForMissing(9);
    group.shard.reload();
    group.growTopic(TOPIC, 6);
    assertThat(group.commit(committing(GROUP, 5, 43))).isEqualTo(ErrorCode.NONE);
    group.shard.advance(Duration.ZERO);
    assertThat(offsets().of(GROUP, TOPIC))
        .extracting(OffsetTable.Entry::partition)
        .containsExactly(3, 5);
  }

  private static OffsetCommitRequest.Builder of(
      String topic, Uuid id, List<OffsetCommitRequest.OffsetCommitRequestPartition> partitions) {
    return OffsetCommitRequest.builder()
        .groupId(GROUP)
        .topics(
            List.of(
                OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                    .name(topic)
                    .topicId(id)
                    .partitions(partitions)
                    .build()));
  }

  @Test
  void topicsMayBeNamedByTheirIds() {
    Uuid id = group.createTopic("named");
    assertThat(group.commit(of("", id, List.of(offset(3, 7).build())), 10))
        .isEqualTo(ErrorCode.NONE);
    OffsetFetchResponse.OffsetFetchResponseTopics all = fetch(null, 10).getFirst();
    assertThat(all.topicId()).isEqualTo(id);
    assertThat(all.partitions().getFirst().committedOffset()).isEqualTo(7);
    group.deleteTopic("named");
    assertThat(byId(id).errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID.code());
    Uuid again = group.createTopic("named");
    assertThat(byId(again).committedOffset()).as("of another topic").isEqualTo(-1);
    group.shard.advance(Duration.ZERO);
    assertThat(MachineParts.of(group.shard.machine()).offsets().has(GROUP))
        .as("deleted with the topic")
        .isFalse();
  }

  private OffsetFetchResponse.OffsetFetchResponsePartitions byId(Uuid id) {
    return fetch(
            List.of(
                OffsetFetchRequest.OffsetFetchRequestTopics.builder()
                    .topicId(id)
                    .partitionIndexes(List.of(3))
                    .build()),
            10)
        .getFirst()
        .partitions()
        .getFirst();
  }

  private List<OffsetFetchResponse.OffsetFetchResponseTopics> fetch(
      @Nullable List<OffsetFetchRequest.OffsetFetchRequestTopics> topics, int version) {
    OffsetFetchRequest.OffsetFetchRequestGroup request =
        OffsetFetchRequest.OffsetFetchRequestGroup.builder().groupId(GROUP).topics(topics).build();
    return group.shard.ask(new GroupCommand.Fetch(request, false, (short) version)).topics();
  }

  @Test
  void offsetsOfATransactionCountOnceItIsCommitted() {
    group.commit(committing(GROUP, 0, 10));
    assertThat(group.commitInTransaction(7, 0, 20)).isEqualTo(ErrorCode.NONE);
    assertThat(group.offsetOf(0)).isEqualTo(10);
    assertThat(group.fetch(GROUP, 0, true).errorCode())
        .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
    group.endTransaction(7, true);
    assertThat(group.offsetOf(0)).isEqualTo(20);
    assertThat(group.fetch(GROUP, 0, true).committedOffset()).isEqualTo(20);
    group.commitInTransaction(7, 0, 30);
    group.endTransaction(7, false);
    assertThat(group.offsetOf(0)).isEqualTo(20);
  }

  @Test
  void aLaterCommitWinsOverATransactionThatEndsAfterIt() {
    group.commitInTransaction(7, 0, 20);
    group.commit(committing(GROUP, 0, 15));
    group.endTransaction(7, true);
    assertThat(group.offsetOf(0)).isEqualTo(15);
    group.shard.reload();
    assertThat(group.offsetOf(0)).isEqualTo(15);
  }

  @Test
  void aTransactionThatEndsWhileItIsVerifiedIsNotOpenedAgain() {
    long verification = group.verify(7);
    group.endTransaction(7, false);
    assertThat(group.commitInTransaction(committingInTransaction(7, 0, 1), verification))
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(offsets().isPending(GROUP, TOPIC, 0)).isFalse();
  }

  /// The offsets may not be appended yet, so only the machine knows of them.
  @Test
  void aLateMarkerDoesNotEndTheNextTransaction() {
    long next = group.verify(7);
    group.commitInTransaction(committingInTransaction(7, 0, 1).producerEpoch((short) 5), next);
    assertThat(end(5, 2)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(end(4, 0)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    group.shard.reload();
    assertThat(end(5, 2)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(group.offsetOf(0)).isEqualTo(-1);
    assertThat(end(6, 2)).isEqualTo(ErrorCode.NONE);
    assertThat(group.offsetOf(0)).isEqualTo(1);
    assertThat(end(6, 2)).as("a marker that comes again").isEqualTo(ErrorCode.NONE);
  }

  /// A marker is sent every few seconds until it is committed, which may take hours.
  @Test
  void aMarkerIsWrittenOnce() {
    group.commitInTransaction(7, 0, 1);
    assertThat(end(1, 2)).isEqualTo(ErrorCode.NONE);
    int size = group.shard.log().size();
    long next = group.verify(7);
    assertThat(end(1, 2, true)).isEqualTo(ErrorCode.NONE);
    assertThat(group.shard.log()).hasSize(size);
    assertThat(group.commitInTransaction(committingInTransaction(7, 0, 2), next))
        .as("a commit that was verified before the end")
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
    group.commitInTransaction(7, 0, 2);
    assertThat(end(0, 0, true)).as("of the next transaction").isEqualTo(ErrorCode.NONE);
    assertThat(group.offsetOf(0)).isEqualTo(2);
  }

  private ErrorCode end(int epoch, int transactionVersion) {
    return end(epoch, transactionVersion, false);
  }

  /// @param isInLog whether this marker is the producer's last entry in the log
  private ErrorCode end(int epoch, int transactionVersion, boolean isInLog) {
    return group.shard.ask(
        new GroupCommand.EndTransaction(
            new Machine.EndMarker(7, (short) epoch, 0, true),
            (short) transactionVersion,
            () -> new GroupCommand.MarkerInLog(ErrorCode.NONE, isInLog)));
  }

  @Test
  void aTransactionKeepsWhatItCommitsForATopicThatWasMadeAnew() {
    group.commit(committing(GROUP, 0, 5));
    group.deleteTopic(TOPIC);
    group.createTopic(TOPIC);
    assertThat(group.commitInTransaction(7, 0, 6)).isEqualTo(ErrorCode.NONE);
    group.shard.advance(Duration.ZERO); // the old topic's offsets are removed
    group.endTransaction(7, true);
    assertThat(group.offsetOf(0)).isEqualTo(6);
  }

  @Test
  void offsetsOfADeletedTopicOutliveItsNameAndTheirRetentionButNotAPurge() {
    group.commit(committing(GROUP, 0, 5));
    Consumer<String> undelete = group.trashTopic(TOPIC);
    assertThat(group.offsetOf(0)).isEqualTo(-1);
    group.createTopic(TOPIC);
    assertThat(group.commit(committing(GROUP, 0, 1)))
        .as("would overwrite it")
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    group.shard.advance(Duration.ZERO);
    assertThat(group.commit(committing(GROUP, 0, 1))).isEqualTo(ErrorCode.NONE);
    group.shard.advance(RETENTION.plus(CHECK));
    group.shard.reload();

    group.deleteTopic(TOPIC);
    undelete.accept(TOPIC);
    group.shard.advance(Duration.ZERO);
    assertThat(group.offsetOf(0)).isEqualTo(5);

    var _ = group.trashTopic(TOPIC);
    group.shard.advance(Duration.ZERO);
    group.emptyTrash();
    group.shard.advance(Duration.ZERO);
    assertThat(offsets().has(GROUP)).isFalse();
  }

  @Test
  void aTransactionCommitsItsOffsetsWhileTheirTopicIsDeleted() {
    group.commit(committing(GROUP, 0, 5));
    assertThat(group.commitInTransaction(7, 0, 6)).isEqualTo(ErrorCode.NONE);
    Consumer<String> undelete = group.trashTopic(TOPIC);
    group.shard.advance(Duration.ofSeconds(1));
    group.endTransaction(7, true);
    group.shard.advance(Duration.ofSeconds(1));
    assertThat(group.offsetOf(0)).isEqualTo(-1);
    undelete.accept(TOPIC);
    group.shard.advance(Duration.ZERO);
    assertThat(group.offsetOf(0)).isEqualTo(6);
  }

  @Test
  void transactionsNameTheMemberOrNobody() {
    assertThat(
            group.commitInTransaction(
                committingInTransaction(7, 0, 1).generationIdOrMemberEpoch(3), group.verify(7)))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    List<String> ids = group.stableGroup(1);
    assertThat(group.commitInTransaction(7, 0, 1))
        .as("as before KIP-447")
        .isEqualTo(ErrorCode.NONE);
    assertThat(
            group.commitInTransaction(
                committingInTransaction(7, 0, 1).memberId("x").generationIdOrMemberEpoch(1),
                group.verify(7)))
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(
            group.commitInTransaction(
                committingInTransaction(7, 0, 1).memberId(ids.get(0)).generationIdOrMemberEpoch(9),
                group.verify(7)))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
  }

  @Test
  void offsetsExpireWithTheirGroup() {
    group.stableGroup(1);
    ClassicMember member = group.group().members().iterator().next();
    group.commit(committing(GROUP, 0, 5, member.id(), 1));
    group.shard.advance(SESSION);
    assertThat(group.group().state()).isEqualTo("Empty");
    group.shard.advance(RETENTION.minus(CHECK));
    assertThat(group.offsetOf(0)).isEqualTo(5);
    group.shard.advance(CHECK.plus(CHECK));
    assertThat(group.hasGroup()).isFalse();
    assertThat(MachineParts.of(group.shard.machine()).classic().hardState()).isEmpty();
    group.shard.reload();
    assertThat(group.hasGroup()).isFalse();
  }

  /// A non-member commits for a group whose members have left.
  @Test
  void aCommitRenewsTheOffsetsOfAnEmptyGroup() {
    group.stableGroup(1);
    ClassicMember member = group.group().members().iterator().next();
    group.commit(committing(GROUP, 0, 5, member.id(), 1));
    group.shard.advance(SESSION);
    group.shard.advance(RETENTION.minus(CHECK));
    group.commit(committing(GROUP, 0, 6));
    group.shard.advance(CHECK.plus(CHECK));
    assertThat(group.offsetOf(0)).isEqualTo(6);
  }

  @Test
  void whatMembersReadDoesNotExpire() {
    String id = group.stableGroup(1).getFirst();
    group.createTopic("left");
    group.commit(committing(GROUP, 0, 5, id, 1));
    group.commit(
        of("left", Uuid.ZERO, List.of(offset(0, 6).build()))
            .memberId(id)
            .generationIdOrMemberEpoch(1));
    for (int i = 0; i < 10_090; i++) {
      for (int j = 0; j < 10; j++) {
        group.heartbeat(id, 1);
        group.shard.advance(Duration.ofSeconds(6));
      }
    }
    assertThat(group.offsetOf(0)).isEqualTo(5);
    assertThat(offsets().of(GROUP, "left")).isEmpty();
  }

  @Test
  void pendingOffsetsDoNotExpire() {
    group.commit(committing(GROUP, 0, 5));
    group.commitInTransaction(7, 0, 6);
    group.shard.advance(RETENTION.plus(CHECK));
    assertThat(group.offsetOf(0)).isEqualTo(5);
    group.endTransaction(7, false);
    group.shard.advance(CHECK);
    assertThat(group.hasGroup()).isFalse();
  }

  @Test
  void oldClientsMaySayHowLongToKeepOffsets() {
    group.commit(committing(GROUP, 0, 5).retentionTimeMs(1_000), 4);
    group.shard.advance(CHECK);
    assertThat(group.hasGroup()).isFalse();
  }

  @Test
  void aGroupIsDeletedWithItsOffsets() {
    assertThat(delete()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    group.commit(committing(GROUP, 0, 5));
    group.commitInTransaction(7, 1, 6);
    assertThat(delete()).isEqualTo(ErrorCode.NONE);
    group.endTransaction(7, true);
    assertThat(group.hasGroup()).isFalse();
    assertThat(group.offsetOf(0)).isEqualTo(-1);
    assertThat(group.offsetOf(1)).isEqualTo(-1);
    group.stableGroup(1);
    assertThat(delete()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
  }

  private ErrorCode delete() {
    return group.shard.ask(new GroupCommand.Delete(GROUP));
  }

  @Test
  void manyOffsetsAreDeletedInSteps() {
    commitMany();
    Answer<ErrorCode> deleted = group.shard.submit(new GroupCommand.Delete(GROUP));
    assertThat(deleted.isReady()).isFalse();
    group.shard.advance(Duration.ZERO);
    assertThat(group.shard.result(deleted)).isEqualTo(ErrorCode.NONE);
    assertThat(group.hasGroup()).isFalse();
    assertThat(MachineParts.of(group.shard.machine()).offsets().has(GROUP)).isFalse();
  }

  private void commitMany() {
    group.createTopic("wide", 20_000);
    for (int i = 0; i < 20; i++) {
      List<OffsetCommitRequest.OffsetCommitRequestPartition> some = new ArrayList<>();
      for (int j = 0; j < 1_000; j++) {
        some.add(offset(i * 1_000 + j, 1).build());
      }
      assertThat(group.commit(of("wide", Uuid.ZERO, some))).isEqualTo(ErrorCode.NONE);
    }
  }

  /// A member that joined midway would fail the rest of the deletion, and find some of the offsets.
  @Test
  void nobodyJoinsAGroupThatIsBeingDeleted() {
    commitMany();
    Answer<ErrorCode> deleted = group.shard.submit(new GroupCommand.Delete(GROUP));
    assertThat(group.joinError(joining(""))).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    ConsumerGroupHeartbeatRequest heartbeat = ConsumerShard.join("m", "wide").build();
    Caller caller = new Caller((short) 1, "client", "/127.0.0.1", "fresh");
    assertThat(group.shard.ask(new GroupCommand.ConsumerHeartbeat(heartbeat, caller)).errorCode())
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
    group.shard.advance(Duration.ZERO);
    assertThat(group.shard.result(deleted)).isEqualTo(ErrorCode.NONE);
    group.stableGroup(1);
    assertThat(MachineParts.of(group.shard.machine()).offsets().has(GROUP)).isFalse();
  }

  @Test
  void offsetsOfTopicsThatAreReadMayNotBeDeleted() {
    assertThat(deleteOffset(TOPIC).errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
    String id = group.stableGroup(1).getFirst();
    group.createTopic("other");
    group.commit(
        of("other", Uuid.ZERO, List.of(offset(0, 6).build()))
            .memberId(id)
            .generationIdOrMemberEpoch(1));
    assertThat(deleteOffset(TOPIC).topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC.code());
    assertThat(deleteOffset("other").topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.NONE.code());
    assertThat(MachineParts.of(group.shard.machine()).offsets().has(GROUP)).isFalse();
    assertThat(deleteOffset("nowhere").topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(deleteOffset("other", 4).topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  private OffsetDeleteResponse deleteOffset(String topic) {
    return deleteOffset(topic, 0);
  }

  private OffsetDeleteResponse deleteOffset(String topic, int partition) {
    OffsetDeleteRequest request =
        OffsetDeleteRequest.builder()
            .groupId(GROUP)
            .topics(
                List.of(
                    OffsetDeleteRequest.OffsetDeleteRequestTopic.builder()
                        .name(topic)
                        .partitions(
                            List.of(
                                OffsetDeleteRequest.OffsetDeleteRequestPartition.builder()
                                    .partitionIndex(partition)
                                    .build()))
                        .build()))
            .build();
    return group.shard.ask(new GroupCommand.DeleteOffsets(request));
  }
}
