package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PartitionReportTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  private PartitionReport report = new PartitionReport(Map.of());

  private void add(int index, int leader, List<Integer> isr, Duration impairedFor) {
    long sinceMs = NOW.minus(impairedFor).toEpochMilli();
    report.add(
        "orders",
        DescribeTopicPartitionsResponsePartition.builder()
            .partitionIndex(index)
            .leaderId(leader)
            .replicaNodes(List.of(1, 2, 3))
            .isrNodes(isr)
            .sinceMs(sinceMs)
            .build(),
        2);
  }

  private String print() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    report.print(out, NOW, ZoneOffset.UTC);
    return text.toString();
  }

  @Test
  void theWorstComesFirst() {
    add(0, 1, List.of(1, 2, 3), Duration.ZERO);
    add(1, 1, List.of(1, 2), Duration.ofSeconds(90));
    add(2, 2, List.of(2), Duration.ofMinutes(100));
    add(3, -1, List.of(), Duration.ofDays(3));
    add(4, 2, List.of(2, 1), Duration.ofHours(5));

    assertThat(print())
        .isEqualTo(
            """
            5 partitions: 4 under-replicated, 2 below min.insync.replicas, 1 without a leader
            partition  leader  in sync  missing  since
            orders-3   NONE    -        1,2,3    2026-02-26 12:00:00 (3 days)   BELOW min.insync.replicas 2
            orders-2   2       2        1,3      2026-03-01 10:20:00 (100 min)  BELOW min.insync.replicas 2
            orders-4   2       2,1      3        2026-03-01 07:00:00 (5 h)
            orders-1   1       1,2      3        2026-03-01 11:58:30 (90 s)
            """);
    assertThat(report.load(3).outOfSync).isEqualTo(4);
    assertThat(report.load(1).leads).isEqualTo(2);
    assertThat(report.load(2).replicas).isEqualTo(5);
  }

  @Test
  void replicasThatAreBeingCopiedDoNotCountTowardsTheMinimum() {
    report =
        new PartitionReport(
            Map.of(
                new TopicPartition("orders", 0), List.of(2, 3),
                new TopicPartition("orders", 1), List.of(3)));
    add(0, 1, List.of(1), Duration.ZERO);
    assertThat(print()).contains("0 below min.insync.replicas").doesNotContain("BELOW");

    add(1, 1, List.of(1), Duration.ZERO);
    assertThat(print()).contains("1 below min.insync.replicas", "BELOW");
  }

  @Test
  void itStaysOnOneScreen() {
    for (int i = 0; i < 100; i++) {
      add(i, 1, List.of(1, 2), Duration.ofSeconds(5));
    }
    assertThat(print().lines()).hasSize(23).last().isEqualTo("and 80 more");
  }
}
