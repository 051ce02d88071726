package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.streams.StreamsShard.GROUP;
import static io.millrace.coordinator.group.streams.StreamsShard.assigned;
import static io.millrace.coordinator.group.streams.StreamsShard.beat;
import static io.millrace.coordinator.group.streams.StreamsShard.error;
import static io.millrace.coordinator.group.streams.StreamsShard.join;
import static io.millrace.coordinator.group.streams.StreamsShard.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The offsets of streams groups, their deletion, and the change from and to the classic protocol.
final class StreamsOffsetsTest {
  private final StreamsShard streams = new StreamsShard();
  private final TestShard<GroupMachine> shard = streams.shard;

  private ErrorCode commit(String memberId, int epoch, int partition, int version) {
    OffsetCommitRequest request =
        ClassicShard.committing(GROUP, partition, 42, memberId, epoch).build();
    return ErrorCode.forCode(
        shard
            .ask(new GroupCommand.Commit(request, (short) version))
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  private ErrorCode commitInTransaction(String memberId, int epoch, int partition) {
    TxnOffsetCommitRequest request =
        ClassicShard.committingInTransaction(7, partition, 42)
            .memberId(memberId)
            .generationIdOrMemberEpoch(epoch)
            .build();
    long verification = shard.ask(new GroupCommand.BeginVerification(7));
    return ErrorCode.forCode(
        shard
            .ask(new GroupCommand.CommitInTransaction(request, (short) 5, verification))
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  private ErrorCode fetch(@Nullable String memberId, int epoch) {
    var request =
        OffsetFetchRequest.OffsetFetchRequestGroup.builder()
            .groupId(GROUP)
            .memberId(memberId)
            .memberEpoch(epoch)
            .build();
    return ErrorCode.forCode(
        shard.ask(new GroupCommand.Fetch(request, false, (short) 9)).errorCode());
  }

  private int offsetCount() {
    return shard.ask(new GroupCommand.GetStatus(GROUP)).orElseThrow().offsetCount();
  }

  private List<String> listed() {
    return shard.ask(new GroupCommand.ListAll(ListGroupsRequest.builder().build())).stream()
        .map(group -> group.groupType() + " " + group.protocolType() + " " + group.groupState())
        .toList();
  }

  private Answer<JoinGroupResponse> joinClassic() {
    streams.cluster.brokerSettings.put("group.initial.rebalance.delay.ms", "0");
    return shard.submit(
        new GroupCommand.Join(ClassicShard.joining("").build(), streams.cluster.caller(3)));
  }

  @Test
  void anOlderEpochCommitsOnlyForTasksOwnedSinceThen() {
    streams.heartbeat(join("a"));
    streams.heartbeat(join("b"));
    streams.settle();
    assertThat(commit("a", 3, 0, 9)).isEqualTo(ErrorCode.NONE);
    assertThat(commit("a", 2, 0, 9)).isEqualTo(ErrorCode.NONE);
    assertThat(commit("a", 2, 3, 9)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("a", 4, 0, 9)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("a", -1, 0, 9)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("b", 2, 3, 9)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("a", 3, 0, 8)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    assertThat(commit("", -1, 0, 9)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    assertThat(commitInTransaction("a", 2, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(commitInTransaction("a", 2, 3)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(commitInTransaction("zombie", 3, 0)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(commitInTransaction("", -1, 0)).isEqualTo(ErrorCode.NONE);

    assertThat(fetch("a", 3)).isEqualTo(ErrorCode.NONE);
    assertThat(fetch("a", 2)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(fetch("zombie", 3)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(fetch(null, -1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void offsetsExpireOnlyAfterTheLastMemberHasLeft() {
    streams.cluster.brokerSettings.put("offsets.retention.minutes", "30");
    streams.set("streams.session.timeout.ms", 10_000_000);
    streams.heartbeat(join("a"));
    commit("a", 2, 0, 9);
    shard.advance(Duration.ofHours(1));
    assertThat(shard.ask(new GroupCommand.Delete(GROUP))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    assertThat(listed()).containsExactly("streams streams Stable");
    streams.heartbeat(beat("a", -1));
    shard.advance(Duration.ofMinutes(29));
    assertThat(offsetCount()).isEqualTo(1);
    shard.advance(Duration.ofMinutes(11));
    assertThat(listed()).isEmpty();
    assertThat(compacted().values())
        .as("every key has a tombstone")
        .allMatch(record -> record.value() == null);
  }

  /// The last record of each key, in the order of the log.
  private Map<ApiMessage, StateRecord> compacted() {
    Map<ApiMessage, StateRecord> last = new LinkedHashMap<>();
    for (TestShard.Entry entry : shard.log()) {
      StateRecord record = entry.record();
      if (record != null) {
        last.remove(record.key());
        last.put(record.key(), record);
      }
    }
    return last;
  }

  /// Loads the log as compaction leaves it, first with its tombstones and then without them
  /// (KAFKA-20254).
  private void assertSurvivesCompaction() {
    List<String> listed = listed();
    Object state = shard.machine().hardState();
    for (boolean keepsTombstones : List.of(true, false)) {
      Set<StateRecord> kept = Collections.newSetFromMap(new IdentityHashMap<>());
      compacted().values().stream()
          .filter(record -> keepsTombstones || record.value() != null)
          .forEach(kept::add);
      for (int i = 0; i < shard.log().size(); i++) {
        if (!kept.contains(shard.log().get(i).record())) {
          shard.lose(i, i + 1);
        }
      }
      shard.reload();
      assertThat(listed()).isEqualTo(listed);
      assertThat(shard.machine().hardState()).isEqualTo(state);
    }
  }

  @Test
  void anEmptyGroupChangesItsProtocolAndKeepsItsOffsets() {
    commit("", -1, 0, 9);
    assertThat(joinClassic().isReady()).isTrue();
    assertThat(error(streams.heartbeat(join("a")))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    shard.advance(ClassicShard.REBALANCE);

    assertThat(assigned(streams.heartbeat(join("a")))).isEqualTo(tasks("0123", ""));
    assertThat(shard.result(joinClassic()).errorCode())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL.code());
    assertSurvivesCompaction();
    assertThat(listed()).containsExactly("streams streams Stable");

    streams.heartbeat(beat("a", -1));
    assertThat(ConsumerShard.error(streams.cluster.heartbeat(ConsumerShard.join("a", "t"))))
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(shard.result(joinClassic()).errorCode()).isZero();
    shard.advance(ClassicShard.REBALANCE);
    assertSurvivesCompaction();
    assertThat(listed()).containsExactly("classic consumer Empty");
    assertThat(offsetCount()).isEqualTo(1);
  }

  @Test
  void aConsumerGroupKeepsItsId() {
    streams.cluster.heartbeat(ConsumerShard.join("a", "t"));
    streams.cluster.heartbeat(ConsumerShard.beat("a", -1));
    assertThat(error(streams.heartbeat(join("a")))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(streams.describe().errorMessage()).isEqualTo("Group g is not a streams group.");
  }
}
