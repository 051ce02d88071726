package io.millrace.interop.groups;

import static io.millrace.interop.ShareWire.ACCEPT;
import static io.millrace.interop.ShareWire.REJECT;
import static io.millrace.interop.ShareWire.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.ShareQueue;
import io.millrace.interop.ShareWire;
import io.millrace.protocol.QueueHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What Millrace adds to share groups, with Kafka's unmodified clients.
@Tag("interop")
final class QueueTest {
  @RegisterExtension static final BrokerProcessExtension BROKER = ShareQueue.broker();

  private static ShareQueue queue(String name, String... settings) throws Exception {
    assumeTrue(BrokerProcessExtension.kind().isMillrace());
    return ShareQueue.create(BROKER.clients(), name, settings);
  }

  private static List<ProducerRecord<String, String>> keyed(String topic, String keys) {
    return keys.chars()
        .mapToObj(
            key ->
                new ProducerRecord<>(topic, key == '-' ? null : Character.toString(key), "value"))
        .toList();
  }

  private static ProducerRecord<String, String> withHeader(
      String topic, String value, String name, Object text) {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, "key", value);
    record.headers().add(name, text.toString().getBytes(StandardCharsets.UTF_8));
    return record;
  }

  @Test
  void aHeldRecordDoesNotStallTheOthers() throws Exception {
    ShareQueue queue =
        queue("unstalled", "share.window", "unfinished", "share.partition.max.record.locks", "100");
    queue.produce(1, 1);
    queue.produce(5, 99);
    try (ShareWire holder = queue.join();
        ShareWire other = queue.join()) {
      holder.maxRecords = 1;
      assertThat(holder.fetch()).isEqualTo("0x1");
      for (int first = 1; first < 496; first += 99) {
        assertThat(other.fetch()).isEqualTo(first + "-" + (first + 98) + "x1");
        assertThat(other.acknowledge(first, first + 98, ACCEPT)).isEqualTo("NONE");
      }
      queue.awaitLag(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void theConsumerGetsOneRecordOfAKeyAtATime(String compression) throws Exception {
    ShareQueue queue = queue("keys-" + compression, "share.order", "key");
    queue.produce(keyed(queue.name(), "aab-ab-cab"), compression);
    try (var consumer = queue.consumer()) {
      // Offset 1 is released once, and must come again before offset 4.
      for (List<Integer> expected :
          List.of(List.of(0, 2, 3, 6, 7), List.of(1, 5), List.of(1, 9), List.of(4), List.of(8))) {
        var records = ShareQueue.poll(consumer);
        assertThat(records).extracting(record -> (int) record.offset()).isEqualTo(expected);
        for (var record : records) {
          assertThat(record.value()).isEqualTo("value");
          boolean fails = record.offset() == 1 && record.deliveryCount().orElseThrow() == 1;
          consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        }
      }
    }
    queue.awaitLag(0);
  }

  @Test
  void aRecordIsRetriedMoreThanTenTimesAndEachRetryWaits() throws Exception {
    ShareQueue queue =
        queue(
                "retries",
                "share.delivery.count.limit",
                "12",
                "share.retry.backoff.ms",
                "10",
                "share.retry.backoff.max.ms",
                "80")
            .withDeadLetters();
    queue.produce(List.of(withHeader("retries", "value", "trace", "abc")), "none");
    try (ShareWire member = queue.join()) {
      long earliest = 0;
      for (int count = 1; count <= 12; count++) {
        assertThat(member.fetch()).isEqualTo("0x" + count);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(earliest);
        earliest = System.currentTimeMillis() + Math.min(80, 10 << (count - 1));
        assertThat(member.acknowledge(0, 0, RELEASE)).isEqualTo("NONE");
      }
    }
    ConsumerRecord<String, String> letter = queue.awaitDeadLetters(1).getFirst();
    assertThat(letter.key() + " " + letter.value()).isEqualTo("key value");
    assertThat(ShareQueue.headers(letter))
        .contains("trace=abc", "millrace.dlq.reason=released", "__dlq.errors.delivery.count=12");
  }

  @Test
  void timesAndBackoffsSurviveACrash() throws Exception {
    ShareQueue queue = queue("timed", "share.retry.backoff.ms", "3600000");
    long soon = System.currentTimeMillis() + 1_500;
    queue.produce(
        List.of(
            withHeader(
                "timed",
                "tomorrow",
                QueueHeaders.DELIVER_AT,
                Instant.now().plus(Duration.ofDays(1))),
            withHeader("timed", "now", "other", "header"),
            withHeader("timed", "for another group", QueueHeaders.ONLY_GROUP, "another")),
        "lz4");
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("1x1");
      assertThat(member.acknowledge(1, 1, RELEASE)).isEqualTo("NONE");
      queue.produce(List.of(withHeader("timed", "soon", QueueHeaders.DELIVER_AT, soon)), "none");
      BROKER.process().kill();
    }
    BROKER.process().start();
    try (var consumer = queue.consumer()) {
      var records = ShareQueue.poll(consumer);
      assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(soon);
      assertThat(records).extracting(ConsumerRecord::value).containsExactly("soon");
      consumer.acknowledge(records.getFirst());
    }
    queue.awaitLag(2);
  }

  @Test
  void aTimeThatCannotBeKeptIsRefused() throws Exception {
    ShareQueue queue = queue("refused");
    BROKER.clients().createTopic("refused-compact", 1, "cleanup.policy", "compact");
    Instant now = Instant.now();
    Map<ProducerRecord<String, String>, String> cases =
        Map.of(
            withHeader("refused", "v", QueueHeaders.DELIVER_AT, "tomorrow"), "is not a time",
            withHeader("refused", "v", QueueHeaders.DELIVER_AT, now.getEpochSecond()),
                "is not a time",
            withHeader("refused", "v", QueueHeaders.DELIVER_AT, now.plus(Duration.ofDays(8))),
                "raise the topic's retention.ms",
            withHeader("refused-compact", "v", QueueHeaders.DELIVER_AT, now.plusSeconds(3_600)),
                "compaction may remove it");
    cases.forEach(
        (record, reason) ->
            assertThatThrownBy(() -> queue.produce(List.of(record), "none"))
                .cause()
                .isInstanceOf(InvalidRecordException.class)
                .hasMessageContaining(reason));
    assertThat(BROKER.clients().readAll("refused")).isEmpty();
  }

  @Test
  void aLetterThatDiesAgainNamesItsLastDeathAndItsFirstTopic() throws Exception {
    ShareQueue queue = queue("twice").withDeadLetters();
    queue.produce(List.of(withHeader("twice", "value", QueueHeaders.DEAD_TOPIC, "first")), "none");
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("0x1");
      assertThat(member.acknowledge(0, 0, REJECT)).isEqualTo("NONE");
    }
    assertThat(ShareQueue.headers(queue.awaitDeadLetters(1).getFirst()))
        .filteredOn(header -> header.startsWith(QueueHeaders.DEAD_TOPIC))
        .containsExactly("__dlq.errors.topic=twice");
    assertThat(ShareQueue.headers(queue.awaitDeadLetters(1).getFirst()))
        .contains("millrace.dlq.first.topic=first");
  }

  /// Kafka drops such letters, or writes them without their content (#22905).
  @Test
  void deadLettersWaitUntilTheirTopicTakesThem() throws Exception {
    ShareQueue queue = queue("patient", "errors.deadletterqueue.topic.name", "dlq.patient");
    String large = "x".repeat(17 << 20);
    queue.produce(List.of(new ProducerRecord<>("patient", large)), "zstd");
    queue.produce(1, 1);
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("0-1x1");
      assertThat(member.acknowledge(0, 1, REJECT)).isEqualTo("NONE");
      queue.awaitLag(2);
    }
    BROKER.process().kill();
    BROKER.process().start();
    // No consumer runs any more.
    queue.withDeadLetters();
    assertThat(queue.awaitDeadLetters(1))
        .extracting(ConsumerRecord::value)
        .containsExactly("record 0");
    queue.awaitLag(1);
    try (Admin admin = BROKER.clients().admin()) {
      var raise =
          new AlterConfigOp(
              new ConfigEntry("max.message.bytes", "20000000"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "dlq.patient"), List.of(raise)))
          .all()
          .get();
    }
    queue.awaitLag(0);
    assertThat(queue.awaitDeadLetters(2).getLast().value().length()).isEqualTo(large.length());
  }
}
