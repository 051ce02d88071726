package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that a leader must not take for voters which have lost acknowledged entries.
@Timeout(300)
@Tag("slow")
class AcknowledgementsTest {
  @TempDir Path directory;

  /// A leader that has given up on a slow request sends its entries again, with newer ones.
  @Test
  void overlappingRequestsAreAcknowledgedOnlyWhenStored() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000);
        var senders = Executors.newFixedThreadPool(2)) {
      RatisMetadataLog follower = quorum.start(2, List.of()).log();
      RaftGroupId group = RaftGroupId.valueOf(quorum.settings(2, List.of()).groupId());
      for (int first = 0; first < 100; first += 2) {
        AppendEntriesRequestProto one = request(group, first, 1);
        AppendEntriesRequestProto two = request(group, first, 2);
        var earlier = senders.submit(() -> send(follower, one));
        var later = senders.submit(() -> send(follower, two));
        assertThat(earlier.get().getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(later.get().getNextIndex()).isEqualTo(first + 2);
        assertThat(send(follower, request(group, first + 2, 0)).getResult())
            .as("the heartbeat after index %d", first + 1)
            .isEqualTo(AppendResult.SUCCESS);
      }
    }
  }

  private static AppendEntriesReplyProto send(
      RatisMetadataLog follower, AppendEntriesRequestProto request) throws Exception {
    return AppendEntriesReplyProto.parseFrom(
        RpcMessage.answered(
            follower.answer(RpcMessage.request(RpcMessage.APPEND_ENTRIES, request))));
  }

  /// Uncommitted entries from node 1 for node 2.
  private static AppendEntriesRequestProto request(RaftGroupId group, long first, int count) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(1)
            .setLeaderCommit(-1)
            .setInitializing(true);
    request
        .getServerRequestBuilder()
        .setRequestorId(Peers.id(TestQuorum.voter(1)).toByteString())
        .setReplyId(Peers.id(TestQuorum.voter(2)).toByteString())
        .getRaftGroupIdBuilder()
        .setId(group.toByteString());
    if (first > 0) {
      request.getPreviousLogBuilder().setTerm(1).setIndex(first - 1);
    }
    for (int i = 0; i < count; i++) {
      request
          .addEntriesBuilder()
          .setTerm(1)
          .setIndex(first + i)
          .getMetadataEntryBuilder()
          .setCommitIndex(-1);
    }
    return request.build();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10_000})
  void anObserverWithANewDirectoryCausesNoElection(int entriesBetweenSnapshots) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, entriesBetweenSnapshots)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum.Voter second = TestQuorum.voter(2);
      Quorum leader = quorum.start(1, TestQuorum.voters(1)).log().quorum();
      quorum.commit("alone");
      quorum.start(2, List.of());
      leader.addVoter(second, Deadline.NEVER);
      leader.removeVoter(2, second.directoryId(), Deadline.NEVER);
      quorum.await("an observer", () -> !leader.describe().observers().isEmpty());
      for (int i = 0; i < 12; i++) {
        quorum.awaitEverywhere(quorum.commit("r" + i));
      }
      // The only voter has no other reason for an election, however slow the machine is.
      int epoch = leader.describe().leaderEpoch();

      quorum.kill(2);
      Files.move(directory.resolve("node2"), directory.resolve("lost"));
      quorum.start(2, List.of());
      quorum.awaitEverywhere(quorum.commit("last"));
      quorum.assertAllEqual();
      assertThat(leader.describe().leaderEpoch()).isEqualTo(epoch);
    }
  }
}
