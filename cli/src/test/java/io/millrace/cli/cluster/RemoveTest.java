package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RemoveTest {
  @Test
  void aVoteIsTakenOnlyIfTheOtherVotersHaveAMajority() {
    PartitionData thirdIsDown = quorum(0, 200, 6_000);

    assertThatCode(() -> Remove.requireMajorityWithout(3, thirdIsDown)).doesNotThrowAnyException();
    assertThatCode(() -> Remove.requireMajorityWithout(2, quorum(0, 200, 6_000, 0)))
        .doesNotThrowAnyException();
    assertThatIOException()
        .isThrownBy(() -> Remove.requireMajorityWithout(2, thirdIsDown))
        .withMessage("without node 2 the voters have no majority: start at least one of [3] first");
  }

  @Test
  void aNodeWithoutAVoteNeedsNoMajority() {
    assertThatCode(() -> Remove.requireMajorityWithout(3, quorum(0, 6_000)))
        .doesNotThrowAnyException();
  }

  /// Node 1 leads. The voters have the ids from 1 on.
  private static PartitionData quorum(long... silencesMs) {
    return PartitionData.builder()
        .leaderId(1)
        .currentVoters(
            IntStream.range(0, silencesMs.length)
                .mapToObj(
                    i ->
                        ReplicaState.builder()
                            .replicaId(i + 1)
                            .lastFetchTimestamp(100_000 - silencesMs[i])
                            .build())
                .toList())
        .build();
  }
}
