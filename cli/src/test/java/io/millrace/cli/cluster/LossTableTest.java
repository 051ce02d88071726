package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.DescribeLogDirsResponse;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossTableTest {
  private final LossTable table = new LossTable();

  static DescribeLogDirsResponse answer(String losses) {
    return DescribeLogDirsResponse.builder()
        .results(
            List.of(
                DescribeLogDirsResponse.DescribeLogDirsResult.builder()
                    .logDir("/d")
                    .topics(
                        List.of(
                            DescribeLogDirsResponse.DescribeLogDirsTopic.builder()
                                .name("fruit")
                                .partitions(
                                    List.of(
                                        DescribeLogDirsResponse.DescribeLogDirsPartition.builder()
                                            .partitionIndex(3)
                                            .losses(losses)
                                            .build()))
                                .build()))
                    .build()))
        .build();
  }

  private String printed() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    table.print(out);
    out.flush();
    return text.toString();
  }

  @Test
  void saysNothingIfAllIsWell() {
    table.add(1, answer(""));
    assertThat(printed()).isEmpty();
  }

  @Test
  void namesOffsetsAndFiles() {
    table.add(1, answer("7, 12-15\n/d/fruit-3/a\n/d/fruit-3/b"));
    table.add(2, answer("7"));
    table.add(3, answer("\n/d/fruit-3/a"));
    table.addUnknown(4);
    assertThat(printed())
        .isEqualToNormalizingNewlines(
            """

            damaged replicas: 3
            partition  node  missing offsets  damaged file
            fruit-3    1     7, 12-15         /d/fruit-3/a
                                              /d/fruit-3/b
            fruit-3    2     7                -
            fruit-3    3     none             /d/fruit-3/a

            node 4 does not say whether it has damaged data
            """);
  }
}
