package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Group;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Neither protocol takes over a group of a third kind, with or without members.
final class OtherKindOfGroupTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void refusesTheClassicProtocol(int size) {
    ClassicShard classic = new ClassicShard();
    Group other = new OtherGroup(ClassicShard.GROUP, size);
    classic.shard.machine().groups.put(other);

    assertThat(classic.joinError(ClassicShard.joining("")))
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(classic.syncError(ClassicShard.syncing("a", 1)))
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(classic.heartbeat("a", 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(classic.leave(ClassicShard.leaving("a", null)).members().getFirst().errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID.code());
    assertThat(classic.shard.machine().groups.all()).containsExactly(other);
    assertThat(classic.shard.log()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void refusesTheConsumerProtocol(int size) {
    ConsumerShard consumers = new ConsumerShard();
    Group other = new OtherGroup(ConsumerShard.GROUP, size);
    consumers.shard.machine().groups.put(other);

    ConsumerGroupHeartbeatResponse response = consumers.heartbeat(ConsumerShard.join("a", "t"));

    assertThat(response.errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
    assertThat(response.errorMessage()).isEqualTo("Group g is not a consumer group.");
    assertThat(consumers.shard.machine().groups.all()).containsExactly(other);
    assertThat(consumers.shard.log()).isEmpty();
  }

  private record OtherGroup(String id, int size) implements Group {
    @Override
    public String type() {
      return "share";
    }

    @Override
    public String state() {
      return isEmpty() ? "Empty" : "Stable";
    }

    @Override
    public String protocolType() {
      return "share";
    }

    @Override
    public boolean isEmpty() {
      return size == 0;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
      return false;
    }

    @Override
    public ErrorCode checkOffsetCommit(
        String memberId,
        @Nullable String instanceId,
        int generationOrEpoch,
        boolean isTransactional,
        short version) {
      return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public List<StateRecord> tombstones() {
      return List.of();
    }
  }
}
