package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.SourceLines;
import io.millrace.interop.WordCount;
import io.millrace.interop.WordCountRun;
import io.millrace.nodes.NodeProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams with `exactly_once_v2`. [WordCount] does the same with a text of any size.
@Tag("interop")
final class StreamsTest {
  private static final long TEXT_BYTES = 400_000;

  @TempDir static Path folder;

  @Test
  @Timeout(600)
  void wordsAreCountedExactlyOnceOverKillsOfApplicationAndBroker() throws Exception {
    Path text = folder.resolve("text");
    SourceLines.write(text, TEXT_BYTES);
    try (NodeProcess broker = BrokerProcessExtension.create("StreamsTest", WordCount.SETTINGS)) {
      broker.start();

      WordCountRun.Report report = WordCountRun.killing(broker, text, 0).run(1);

      assertThat(report.violations()).isEmpty();
      assertThat(report.kills()).isEqualTo(3);
      assertThat(report.words()).isGreaterThan(10_000);
    }
  }
}
