package io.millrace.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.DescribeQuorumResponse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VoterActivityTest {
  @ParameterizedTest
  @CsvSource({
    "1, 5, 1000, SILENT",
    "1, 5, 1002, SILENT",
    "1, 5, 2500, RUNNING",
    "2, 6, 2500, UNKNOWN",
    "3, 6, -1, RUNNING"
  })
  void onlyANewResponseToTheSameLeaderCounts(
      int leader, int epoch, long responseMs, VoterActivity.State expected) {
    assertThat(VoterActivity.between(3, quorum(1, 5, 1_000), quorum(leader, epoch, responseMs)))
        .isEqualTo(expected);
  }

  private static DescribeQuorumResponse.PartitionData quorum(
      int leader, int epoch, long responseMs) {
    var third =
        DescribeQuorumResponse.ReplicaState.builder()
            .replicaId(3)
            .lastFetchTimestamp(responseMs)
            .build();
    return DescribeQuorumResponse.PartitionData.builder()
        .leaderId(leader)
        .leaderEpoch(epoch)
        .currentVoters(List.of(third))
        .build();
  }
}
