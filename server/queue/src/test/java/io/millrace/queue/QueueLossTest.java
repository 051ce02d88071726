package io.millrace.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.MetricsPage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareFetchResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// No record of a queue vanishes in silence, whatever restarts, retention and compaction do.
@Timeout(300)
final class QueueLossTest extends QueueOnTheWire {
  private static final String EXPIRED = "millrace_queue_events_total{event=\"expired\"}";

  @Test
  void aShutdownUsesUpNoDelivery() throws Exception {
    set("share.delivery.count.limit", 2);
    append(List.of("a"), -1);
    assertThat(fetch()).containsExactly("0-0x1");
    assertThat(acknowledge(0, 0, RELEASE)).isEqualTo(ErrorCode.NONE);
    assertThat(fetch()).containsExactly("0-0x2");
    restart();
    append(List.of("b"), -1);
    assertThat(fetch()).containsExactly("0-0x2");
  }

  @Test
  void aConsumerThatDisconnectsUsesUpADelivery() throws Exception {
    append(List.of("a"), -1);
    try (BrokerClient other = broker.connect()) {
      var request = samples.fetch(0).memberId("other").maxWaitMs(60_000).build();
      assertThat(acquired(other.call(ShareFetchResponse.class, ApiKey.SHARE_FETCH, 2, request)))
          .containsExactly("0-0x1");
    }
    assertThat(fetch()).containsExactly("0-0x2");
  }

  @Test
  void aDeadRecordThatWasDeletedGetsItsLetterAfterARestart() throws Exception {
    client.create("dlq.closed");
    set("errors.deadletterqueue.topic.name", "dlq.closed");
    append(List.of("a", "b"), -1);
    assertThat(fetch()).containsExactly("0-1x1");
    assertThat(acknowledge(0, 0, REJECT)).isEqualTo(ErrorCode.NONE);
    trim(2);
    assertThat(acknowledge(1, 1, ACCEPT)).isEqualTo(ErrorCode.NONE);
    restart();
    set("errors.deadletterqueue.topic.name", "dlq.t");
    await(() -> queue().startOffset() == 2);
    assertThat(client.logEndOffset("dlq.t", 0)).isEqualTo(1);
    assertThat(queue().expired()).as("the letter is no copy").isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void aLossWithoutConsumersIsNoticedAndRemembered() throws Exception {
    append(List.of("a", "b", "c"), -1);
    trim(2);
    await(() -> MetricsPage.of(broker).value(EXPIRED) == 2);
    String lag = "millrace_queue_lag{group=\"g\",topic=\"t\",partition=\"0\"}";
    await(() -> MetricsPage.of(broker).value(lag) == 1);
    restart();
    await(() -> queue().expired() > 0);
    assertThat(queue().loaded()).isFalse();
    assertThat(queue().expired()).isEqualTo(2);
    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 2L)).all().get();
    assertThat(queue().expired()).isZero();
  }

  @Test
  void compactedRecordsAreCountedWhereverTheyWaited() throws Exception {
    append(List.of("released", "kept"), -1);
    assertThat(fetch()).containsExactly("0-1x1");
    assertThat(acknowledge(0, 1, RELEASE)).isEqualTo(ErrorCode.NONE);
    append(List.of("batch"), -1);
    append(List.of("unread", "unread"), -1);
    append(List.of("released", "batch"), -1);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    var changes =
        Stream.of(
                new ConfigEntry("cleanup.policy", "compact"),
                new ConfigEntry("max.compaction.lag.ms", "1"))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    admin.incrementalAlterConfigs(Map.of(topic, changes)).all().get();
    await(() -> client.readAll("t", 0).size() == 4);

    assertThat(fetch()).containsExactly("1-1x2", "4-6x1");
    assertThat(queue().expired()).isEqualTo(3);
  }
}
