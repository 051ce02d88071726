package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.DescribeLogDirsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IntactCopiesTest {
  private final IntactCopies copies = new IntactCopies();

  @ParameterizedTest
  @CsvSource({
    "'', 7, 7, 1",
    "7, '7, 12-15', 12-15, 1",
    "'', 7, '', 0",
    "7, 7, 7, 0",
    "7, '', '', 0"
  })
  void aBrokerIsNeededIfAllOthersLackMore(String leaving, String second, String third, int count) {
    copies.add(1, LossTableTest.answer(leaving));
    copies.add(2, LossTableTest.answer(second));
    copies.add(3, LossTableTest.answer(third));

    assertThat(copies.onlyOn(1)).hasSize(count);
    assertThat(copies.onlyOn(4)).isEmpty();
  }

  @Test
  void aReplicaThatIsStillCopyingDoesNotCount() {
    copies.add(1, LossTableTest.answer(""));
    copies.add(2, LossTableTest.answer("7"));
    String partition = copies.onlyOn(1).getFirst();
    copies.add(3, LossTableTest.answer(""));
    copies.ignoreLagging(partition, List.of(1, 2), 1);
    assertThat(copies.onlyOn(1)).containsExactly(partition);
  }

  @Test
  void aSingleReplicaIsCopiedWhole() {
    copies.add(1, LossTableTest.answer(""));

    assertThat(copies.onlyOn(1)).isEmpty();
  }

  @Test
  void truncatedRecordsOfALeavingBrokerAreNamed() {
    var directory =
        DescribeLogDirsResponse.DescribeLogDirsResult.builder()
            .truncated("/a/t-0-truncated\n/a/t-1-truncated")
            .build();
    assertThat(
            IntactCopies.keptRecords(
                    3, DescribeLogDirsResponse.builder().results(List.of(directory)).build())
                .orElseThrow())
        .contains("node 3", "2 directories", "/a/t-0-truncated");
    assertThat(IntactCopies.keptRecords(3, LossTableTest.answer(""))).isEmpty();
  }
}
