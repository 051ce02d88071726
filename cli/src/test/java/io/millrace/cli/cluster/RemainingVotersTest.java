package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RemainingVotersTest {
  @Test
  void aVoteIsTakenOnlyIfTheOtherVotersHaveAMajority() {
    PartitionData before = quorum(1, 9_000, 9_000, 9_000);
    PartitionData thirdHasJustDied = quorum(1, 9_500, 9_500, 9_001);

    assertThatCode(() -> require(3, before, thirdHasJustDied)).doesNotThrowAnyException();
    assertThatIOException()
        .isThrownBy(() -> require(2, before, thirdHasJustDied))
        .withMessage(
            "without node 2 the voters have no majority: [3] did not respond to the leader within 5 s. Start at least one of them");
  }

  @Test
  void aMinorityMayBeDown() {
    assertThatCode(() -> require(2, quorum(1, 0, 0, 0, 0), quorum(1, 500, 0, 0, 500)))
        .doesNotThrowAnyException();
  }

  @Test
  void theFirstTimestampsOfANewLeaderAreNoResponses() {
    assertThatIOException()
        .isThrownBy(() -> require(2, quorum(1, 0, 0, 0), quorum(2, 900, 900, 900)));
  }

  @Test
  void aNodeWithoutAVoteNeedsNoMajority() {
    assertThatCode(() -> require(3, quorum(1, 9_000, 0))).doesNotThrowAnyException();
  }

  /// Each pause moves on to the next state. The last one stays.
  private static void require(int node, PartitionData... states)
      throws IOException, InterruptedException {
    int[] pauses = {0};
    RemainingVoters.requireMajorityWithout(
        node, () -> states[Math.min(pauses[0], states.length - 1)], () -> pauses[0]++);
  }

  /// Node 1 leads. The voters have the ids from 1 on.
  private static PartitionData quorum(int leaderEpoch, long... lastFetchMs) {
    List<ReplicaState> voters =
        IntStream.range(0, lastFetchMs.length)
            .mapToObj(
                i ->
                    ReplicaState.builder()
                        .replicaId(i + 1)
                        .lastFetchTimestamp(lastFetchMs[i])
                        .build())
            .toList();
    return PartitionData.builder()
        .leaderId(1)
        .leaderEpoch(leaderEpoch)
        .currentVoters(voters)
        .build();
  }
}
