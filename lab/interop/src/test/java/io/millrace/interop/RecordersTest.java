package io.millrace.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.checker.Guarantee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each fault that clients can report reaches the checker, and is found there.
final class RecordersTest {
  private static final List<TopicPartition> PARTITION = KafkaClients.partitions("t", 1);

  private static List<ConsumerRecord<String, String>> log(String texts) {
    var records = new ArrayList<ConsumerRecord<String, String>>();
    for (String text : texts.split(" ", -1)) {
      records.add(new ConsumerRecord<>("t", 0, records.size(), text, text));
    }
    return records;
  }

  private static ClientRecorder threeWritten(long... delivered) {
    var recorder = new ClientRecorder();
    for (int i = 0; i < 3; i++) {
      recorder.acknowledged("t", 0, i, i);
    }
    Arrays.stream(delivered).forEach(offset -> recorder.delivered("t", 0, offset));
    return recorder;
  }

  @ParameterizedTest
  @CsvSource({"REVOKED, 0, 1", "DIED, 0, 1", "LOST, 0, 0", "REVOKED, 5, 1", "REVOKED, 50, 0"})
  void ownershipsOverlap(ClientRecorder.End end, long slackNs, int findings) {
    var recorder = new ClientRecorder(Duration.ofNanos(slackNs));
    recorder.assigned("b", PARTITION, 20);
    recorder.assigned("a", PARTITION, 10);
    recorder.endedAll("a", end, 30);
    assertThat(recorder.checkGroup(Guarantee.AT_LEAST_ONCE))
        .hasSize(findings)
        .allMatch(text -> text.contains("two-owners"));
  }

  @Test
  void aGroupMissesOrRepeatsRecords() {
    assertThat(threeWritten(0, 1, 0, 2).checkGroup(Guarantee.AT_LEAST_ONCE)).isEmpty();
    assertThat(threeWritten(0, 0).checkGroup(Guarantee.AT_MOST_ONCE).toString())
        .contains("read-twice=1");
    assertThat(threeWritten(0, 1).checkGroup(Guarantee.AT_LEAST_ONCE).toString())
        .contains("unseen=1");
    assertThat(threeWritten(0, 2).checkGroup(Guarantee.AT_LEAST_ONCE, 1)).isEmpty();
    assertThat(threeWritten(2).checkGroup(Guarantee.AT_LEAST_ONCE, 1).toString())
        .contains("unseen=2");
  }

  @ParameterizedTest
  @CsvSource({
    "0 1, unseen",
    "0 1 2 2, duplicate",
    "1 0 2, sequence-order",
    "0 1 2 3, phantom-read"
  })
  void aLogDiffersFromWhatWasWritten(String texts, String anomaly) {
    assertThat(threeWritten(0, 1, 2).checkLog(log(texts)).toString()).contains(anomaly);
    TextHistory copy =
        new TextHistory(log(texts)).copiedFrom(log("0 1 2"), UnaryOperator.identity());
    assertThatThrownBy(copy::assertLogIsExact).hasMessageContaining(anomaly);
  }

  @Test
  void aTextIsDeliveredTwice() {
    TextHistory history = new TextHistory(log("b a")).written(List.of("a", "b"));
    history.assertLogIsExact();
    assertThatThrownBy(
            () -> history.assertDelivered("g", List.of("a", "a"), Guarantee.AT_MOST_ONCE))
        .hasMessageContaining("read-twice");
  }

  @ParameterizedTest
  @CsvSource({
    "read g 3 0 1;acked 1;aborted 2;read g 3 0 1;read g 3 5 3, nothing wrong",
    "acked 1, unseen",
    "aborted 1;read g 3 0 1, G1a",
    "read g 3 0 1;read g 3 1 1, duplicate",
    "acked 1;read g 3 0 1;read g 4 0 1, phantom-read"
  })
  void linesOfASoak(String lines, String verdict) {
    var recorder = new SoakRecorder();
    Arrays.stream(lines.split(";", -1)).forEach(recorder::line);
    assertThat(recorder.check().toString()).contains(verdict);
  }
}
