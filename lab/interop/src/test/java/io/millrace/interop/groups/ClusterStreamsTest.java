package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.ClusterView;
import io.millrace.interop.SourceLines;
import io.millrace.interop.TestCluster;
import io.millrace.interop.WordCountRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams with `exactly_once_v2` on three nodes, which are killed one after another.
@Tag("interop")
final class ClusterStreamsTest {
  private static final long TEXT_BYTES = 300_000;

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.with(
          "group.initial.rebalance.delay.ms",
          "200",
          "transaction.abort.timed.out.transaction.cleanup.interval.ms",
          "500");

  @TempDir static Path folder;

  @Test
  @Timeout(600)
  void wordsAreCountedExactlyOnceWhileOneBrokerAfterAnotherIsKilled() throws Exception {
    Path text = folder.resolve("text");
    SourceLines.write(text, TEXT_BYTES);

    // Each stays down until the next is killed, so that the others have to do its work.
    WordCountRun.Fault killNext =
        round -> {
          if (round > 0) {
            CLUSTER.start(round);
            CLUSTER.awaitWhole("text", "counts", "__consumer_offsets", "__transaction_state");
          }
          CLUSTER.node(round + 1).kill();
        };
    WordCountRun.Report report =
        new WordCountRun(CLUSTER.clients(), killNext, text, 0)
            .runWithBrokersKilled(ClusterView.NODES);
    CLUSTER.start(ClusterView.NODES);
    CLUSTER.awaitWhole("text", "counts", "__consumer_offsets", "__transaction_state");

    assertThat(report.violations()).as("%s", CLUSTER.outputTails()).isEmpty();
    assertThat(report.kills()).isEqualTo(ClusterView.NODES);
    assertThat(report.words()).isGreaterThan(10_000);
  }
}
