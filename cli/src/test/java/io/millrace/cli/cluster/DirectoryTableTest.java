package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectoryTableTest {
  @Test
  void namesABrokerThatHasStoppedMovesWithoutCallingItsDiskBad() {
    DirectoryTable table = new DirectoryTable();
    DescribeLogDirsResult roomy = DescribeLogDirsResult.builder().logDir("/a").build();
    DescribeLogDirsResult tight =
        DescribeLogDirsResult.builder().logDir("/b").waitingMoves("Moves to /b wait").build();
    table.add(1, DescribeLogDirsResponse.builder().results(List.of(roomy)).build());
    table.add(2, DescribeLogDirsResponse.builder().results(List.of(roomy, tight)).build());

    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text, true));

    assertThat(text.toString())
        .contains("brokers with too little space for moves: 1")
        .containsPattern("2 +Moves to /b wait");
    assertThat(table.isImpaired(2)).isFalse();
  }
}
