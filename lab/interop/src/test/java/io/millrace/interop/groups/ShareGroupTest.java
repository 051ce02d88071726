package io.millrace.interop.groups;

import static io.millrace.interop.ShareWire.ACCEPT;
import static io.millrace.interop.ShareWire.REJECT;
import static io.millrace.interop.ShareWire.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.ShareQueue;
import io.millrace.interop.ShareWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Share groups as Kafka has them: every test passes with `-Dinterop.broker=kafka` too. Numbers
/// refer to the pull requests of apache/kafka that fixed such a case.
@Tag("interop")
final class ShareGroupTest {
  private static final String TOOL = "org.apache.kafka.tools.consumer.group.ShareGroupCommand";
  private static final String NOT_HELD = "INVALID_RECORD_STATE";

  @RegisterExtension static final BrokerProcessExtension BROKER = ShareQueue.broker();

  private static ShareQueue queue(String name, String... settings) throws Exception {
    return ShareQueue.create(BROKER.clients(), name, settings);
  }

  @Test
  void anAddedPartitionIsReadFromItsBeginning() throws Exception {
    ShareQueue queue = queue("grown");
    queue.produce(1, 1);
    assertThat(receive(queue)).containsExactly(0L);
    queue.with("share.auto.offset.reset", "latest");
    try (Admin admin = BROKER.clients().admin()) {
      admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(2))).all().get();
    }
    queue.produce(List.of(new ProducerRecord<>("grown", 1, null, "early")), "none");
    try (var consumer = queue.consumer()) {
      assertThat(ShareQueue.poll(consumer))
          .extracting(ConsumerRecord::value)
          .containsExactly("early");
    }
  }

  @Test
  void consumerAcceptsReleasesRejectsAndRenews() throws Exception {
    // #21471
    BROKER.clients().createTopic("verdicts", 1);
    ShareQueue queue = new ShareQueue(BROKER.clients(), "verdicts", "a:group:with:colons").with();
    queue.produce(1, 4);
    try (var consumer = queue.consumer()) {
      var first = ShareQueue.poll(consumer);
      assertThat(first).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L, 3L);
      List<AcknowledgeType> types =
          List.of(
              AcknowledgeType.ACCEPT,
              AcknowledgeType.RELEASE,
              AcknowledgeType.REJECT,
              AcknowledgeType.RENEW);
      first.forEach(record -> consumer.acknowledge(record, types.get((int) record.offset())));
      assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
      assertThat(consumer.acquisitionLockTimeoutMs()).contains(60_000);
      Map<Long, Short> counts = new TreeMap<>();
      while (counts.size() < 2) {
        for (var record : ShareQueue.poll(consumer)) {
          counts.put(record.offset(), record.deliveryCount().orElseThrow());
          consumer.acknowledge(record);
        }
      }
      assertThat(counts).isEqualTo(Map.of(1L, (short) 2, 3L, (short) 1));
    }
    queue.awaitLag(0);
  }

  @Test
  void badAcknowledgementsChangeNothing() throws Exception {
    ShareQueue queue = queue("bad");
    queue.produce(2, 5);
    try (ShareWire owner = queue.join();
        ShareWire other = queue.join()) {
      owner.maxRecords = 5;
      assertThat(owner.acknowledge(0, 0, ACCEPT)).isEqualTo("INVALID_SHARE_SESSION_EPOCH");
      assertThat(owner.acknowledgeAndFetch(0, 0, ACCEPT)).isEqualTo("INVALID_REQUEST");
      owner.epoch = 7;
      assertThat(owner.fetchOnce()).isEqualTo("SHARE_SESSION_NOT_FOUND");
      owner.epoch = 0;
      assertThat(owner.fetch()).isEqualTo("0-4x1");
      assertThat(other.fetch()).isEqualTo("5-9x1");

      assertThat(owner.acknowledge(3, 6, ACCEPT)).isEqualTo(NOT_HELD);
      assertThat(other.acknowledge(0, 4, REJECT)).isEqualTo(NOT_HELD);
      assertThat(other.acknowledge(5, 50, ACCEPT)).isEqualTo("INVALID_REQUEST");
      assertThat(owner.acknowledge(4, 0, ACCEPT)).isEqualTo("INVALID_REQUEST");
      assertThat(owner.acknowledge(0, 4, ACCEPT, ACCEPT)).isEqualTo("INVALID_REQUEST");
      assertThat(owner.acknowledge(0, 4, (byte) 9)).isEqualTo("INVALID_REQUEST");
      assertThat(owner.acknowledge(0, 4)).isEqualTo("INVALID_REQUEST");
      owner.epoch++;
      assertThat(owner.acknowledge(0, 4, ACCEPT)).isEqualTo("INVALID_SHARE_SESSION_EPOCH");
      owner.epoch--;

      assertThat(owner.acknowledge(0, 4, RELEASE)).isEqualTo("NONE");
      assertThat(owner.fetch()).isEqualTo("0-4x2");
    }
  }

  @Test
  void recordLimitIsExactAndBatchOptimizedRoundsUp() throws Exception {
    ShareQueue queue = queue("modes");
    queue.produce(3, 10);
    try (ShareWire member = queue.join()) {
      member.maxRecords = 3;
      assertThat(member.fetch()).isEqualTo("0-9x1");
      member.isExact = true;
      assertThat(member.fetch()).isEqualTo("10-12x1");
      assertThat(member.fetch()).isEqualTo("13-15x1");
      assertThat(member.sent).contains(13L, 14L, 15L);
    }
  }

  /// #20253, #20738
  @Test
  void oneHeldRecordFillsTheWindow() throws Exception {
    ShareQueue queue = queue("window", "share.partition.max.record.locks", "100");
    queue.produce(1, 1);
    queue.produce(11, 9);
    queue.produce(2, 9);
    try (ShareWire holder = queue.join();
        ShareWire other = queue.join()) {
      holder.maxRecords = 1;
      assertThat(holder.fetch()).isEqualTo("0x1");
      assertThat(other.fetch()).isEqualTo("1-99x1");
      assertThat(other.acknowledgeAndFetch(1, 99, ACCEPT)).isEmpty();
      assertThat(holder.acknowledge(0, 0, RELEASE)).isEqualTo("NONE");
      assertThat(other.fetch()).isEqualTo("0x2");
      assertThat(other.acknowledge(0, 0, ACCEPT)).isEqualTo("NONE");
      assertThat(other.fetch()).isEqualTo("100-117x1");
    }
  }

  /// #21092
  @Test
  void theEndOfASessionCountsAsADelivery() throws Exception {
    ShareQueue queue = queue("closing", "share.delivery.count.limit", "2");
    try (ShareWire first = queue.join()) {
      for (int offset = 0; offset < 2; offset++) {
        queue.produce(1, 1);
        assertThat(first.fetch()).isEqualTo(offset + "x1");
        assertThat(first.closeSession()).isEqualTo("NONE");
        assertThat(first.fetch()).isEqualTo(offset + "x2");
        assertThat(first.closeSession()).isEqualTo("NONE");
      }
    }
    queue.awaitLag(0);
    queue.produce(1, 1);
    try (ShareWire next = queue.join()) {
      try (ShareWire vanishing = queue.join()) {
        assertThat(vanishing.fetch()).isEqualTo("2x1");
        assertThat(next.fetchOnce()).isEmpty();
      }
      assertThat(next.fetch()).isEqualTo("2x2");
    }
  }

  @Test
  void deliveriesShrinkUntilAPoisonRecordIsAlone() throws Exception {
    ShareQueue queue = queue("poison");
    queue.produce(1, 8);
    try (ShareWire member = queue.join()) {
      for (String expected : List.of("0-7x1", "0-7x2", "0-7x3", "0-3x4", "0x5")) {
        assertThat(member.fetch()).isEqualTo(expected);
        assertThat(
                member.acknowledge(
                    0, expected.length() == 3 ? 0 : expected.charAt(2) - '0', RELEASE))
            .isEqualTo("NONE");
      }
      assertThat(member.fetch()).isEqualTo("1x5");
    }
  }

  /// #19145, #20746
  @Test
  void aBatchAboveTheByteLimitIsDeliveredFromEveryPartition() throws Exception {
    BROKER.clients().createTopic("large", 3);
    ShareQueue queue = new ShareQueue(BROKER.clients(), "large", "large").with();
    queue.produce(
        IntStream.range(0, 3)
            .mapToObj(index -> new ProducerRecord<>("large", index, "k", "x".repeat(10_000)))
            .toList(),
        "none");
    try (ShareWire member = queue.join()) {
      member.maxBytes = 2;
      List<String> acquired = new ArrayList<>();
      while (acquired.size() < 3) {
        acquired.addAll(List.of(member.fetch().split(" ", -1)));
      }
      assertThat(acquired).containsExactly("0x1", "0x1", "0x1");
    }
  }

  /// As franz-go 1.21.5 had to learn.
  @Test
  void aPartitionThatIsNamedToAcknowledgeJoinsTheSession() throws Exception {
    ShareQueue queue = queue("named");
    queue.produce(1, 1);
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("0x1");
      assertThat(member.forget()).isEmpty();
      queue.produce(1, 1);
      assertThat(member.fetchOnce()).isEmpty();
      String result = member.acknowledgeAndFetch(0, 0, ACCEPT);
      assertThat(result.isEmpty() ? member.fetch() : result).isEqualTo("1x1");
    }
  }

  /// #20823, #20286
  @Test
  void deletedRecordsAreNotDeliveredAfterTheirLocksExpire() throws Exception {
    ShareQueue queue = queue("trimmed", "share.record.lock.duration.ms", "1000");
    queue.produce(2, 5);
    try (ShareWire slow = queue.join();
        ShareWire next = queue.join();
        Admin admin = BROKER.clients().admin()) {
      assertThat(slow.fetch()).isEqualTo("0-9x1");
      admin
          .deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(7)))
          .all()
          .get();
      assertThat(next.fetch()).isEqualTo("7-9x2");
      assertThat(slow.acknowledge(7, 9, ACCEPT)).isEqualTo(NOT_HELD);
    }
  }

  @Test
  void readCommittedSkipsAbortedAndOpenTransactions() throws Exception {
    ShareQueue queue = queue("committed", "share.isolation.level", "read_committed");
    try (var producer = BROKER.clients().producer("transactional.id", "share");
        var consumer = queue.consumer("share.acknowledgement.mode", "implicit")) {
      producer.initTransactions();
      for (String outcome : List.of("aborted", "committed", "open")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("committed", outcome)).get();
        if (outcome.equals("aborted")) {
          producer.abortTransaction();
        } else if (outcome.equals("committed")) {
          producer.commitTransaction();
        }
      }
      assertThat(ShareQueue.poll(consumer))
          .extracting(ConsumerRecord::value)
          .containsExactly("committed");
      assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
      producer.commitTransaction();
      assertThat(ShareQueue.poll(consumer))
          .extracting(ConsumerRecord::value)
          .containsExactly("open");
    }
  }

  @Test
  void compactedRecordsAreSkipped() throws Exception {
    BROKER
        .clients()
        .createTopic(
            "compacted",
            1,
            "cleanup.policy",
            "compact",
            "segment.ms",
            "1",
            "min.cleanable.dirty.ratio",
            "0");
    ShareQueue queue = new ShareQueue(BROKER.clients(), "compacted", "compacted").with();
    for (String keys : List.of("aa", "abcb", "a", "z")) {
      queue.produce(
          keys.chars()
              .mapToObj(key -> new ProducerRecord<>("compacted", Character.toString(key), "v"))
              .toList(),
          "none");
    }
    KafkaClients.await(
        "the topic is compacted", () -> BROKER.clients().readAll("compacted").size() == 4);
    List<Long> offsets = new ArrayList<>();
    try (var consumer = queue.consumer("share.acknowledgement.mode", "implicit")) {
      while (offsets.size() < 4) {
        ShareQueue.poll(consumer).forEach(record -> offsets.add(record.offset()));
      }
      consumer.commitSync();
    }
    assertThat(offsets).containsExactly(4L, 5L, 6L, 7L);
    queue.awaitLag(0);
  }

  @Test
  void theOffsetResetChoosesTheStart() throws Exception {
    ShareQueue queue = queue("reset");
    long now = System.currentTimeMillis();
    queue.produce(
        List.of(
            new ProducerRecord<>("reset", 0, now - 7_200_000, "k", "old"),
            new ProducerRecord<>("reset", 0, now, "k", "new")),
        "none");
    try (ShareWire recent =
            new ShareQueue(queue.clients(), "reset", "recent")
                .with("share.auto.offset.reset", "by_duration:PT1H")
                .join();
        ShareWire latest = new ShareWire(BROKER.bootstrap(), "latest", "reset")) {
      assertThat(recent.fetch()).isEqualTo("1x1");
      KafkaClients.await(
          () -> {
            queue.produce(1, 1);
            return !latest.fetchOnce().isEmpty();
          });
      assertThat(latest.sent).doesNotContain(0L, 1L);
    }
  }

  /// #18696, #20395, #21051, #21824, #22502, #22849
  @Test
  void gapsDeliveryCountsAndDeadLettersSurviveACrash() throws Exception {
    ShareQueue queue = queue("crash").withDeadLetters();
    queue.produce(1, 10);
    long before = System.currentTimeMillis();
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("0-9x1");
      assertThat(member.acknowledge(1, 4, ACCEPT, RELEASE, ACCEPT, ACCEPT)).isEqualTo("NONE");
      assertThat(member.acknowledge(7, 8, REJECT, RELEASE)).isEqualTo("NONE");
      queue.awaitLag(6);
      BROKER.process().kill();
    }
    BROKER.process().start();
    try (ShareWire member = queue.join()) {
      member.epoch = 3;
      assertThat(member.acknowledge(0, 0, ACCEPT)).isEqualTo("SHARE_SESSION_NOT_FOUND");
      member.epoch = 0;
      assertThat(member.fetch()).isEqualTo("0x1 2x2 5-6x1 8x2 9x1");
    }
    ConsumerRecord<String, String> letter = queue.awaitDeadLetters(1).getFirst();
    assertThat(letter.value()).isEqualTo("record 7");
    assertThat(letter.timestamp()).isBetween(before, System.currentTimeMillis());
    assertThat(ShareQueue.headers(letter))
        .contains(
            "__dlq.errors.topic=crash",
            "__dlq.errors.partition=0",
            "__dlq.errors.offset=7",
            "__dlq.errors.group=crash",
            "__dlq.errors.delivery.count=1",
            "__dlq.errors.message=Offset rejected by client.");
  }

  /// #22802
  @Test
  void deadLettersAreSplitToFitTheirTopic() throws Exception {
    ShareQueue queue =
        queue("many", "share.delivery.count.limit", "2")
            .withDeadLetters("max.message.bytes", "2000");
    queue.produce(1, 50);
    try (ShareWire member = queue.join()) {
      for (String expected : List.of("0-49x1", "0-49x2")) {
        assertThat(member.fetch()).isEqualTo(expected);
        assertThat(member.acknowledge(0, 49, RELEASE)).isEqualTo("NONE");
      }
      var letters = queue.awaitDeadLetters(50);
      assertThat(letters)
          .extracting(ConsumerRecord::value)
          .containsExactlyElementsOf(IntStream.range(0, 50).mapToObj(i -> "record " + i).toList());
      assertThat(ShareQueue.headers(letters.getLast()))
          .contains(
              "__dlq.errors.delivery.count=2",
              "__dlq.errors.message=Offset delivery count exceeded the threshold.");
    }
  }

  /// #21265, #22766
  @Test
  void acknowledgingInADeletedTopicFails() throws Exception {
    ShareQueue queue = queue("deleted");
    queue.produce(1, 1);
    try (ShareWire member = queue.join();
        Admin admin = BROKER.clients().admin()) {
      assertThat(member.fetch()).isEqualTo("0x1");
      admin.deleteTopics(List.of("deleted")).all().get();
      KafkaClients.await(() -> !BROKER.clients().topics().contains("deleted"));
      assertThat(member.acknowledge(0, 0, ACCEPT)).isEqualTo("UNKNOWN_TOPIC_ID");
    }
  }

  @Test
  void theToolDescribesResetsAndDeletes() throws Exception {
    ShareQueue queue = queue("tool");
    queue.produce(1, 5);
    try (var consumer = queue.consumer()) {
      ShareQueue.poll(consumer)
          .forEach(
              record ->
                  consumer.acknowledge(
                      record,
                      record.offset() == 2 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
      consumer.commitSync();
      assertThat(run("org.apache.kafka.tools.GroupsCommand", "--list"))
          .contains("tool Share share");
      assertThat(run(TOOL, "--describe --group tool --state")).containsPattern("tool .* Stable 1");
      assertThat(run(TOOL, "--describe --group tool --members")).contains("tool:0");
      assertThat(run(TOOL, "--describe --group tool")).containsPattern("tool tool 0 [0-2] 1");
      try (Admin admin = BROKER.clients().admin()) {
        assertThatThrownBy(() -> admin.deleteShareGroups(List.of("tool")).all().get())
            .hasCauseInstanceOf(GroupNotEmptyException.class);
        assertThatThrownBy(
                () ->
                    admin
                        .alterShareGroupOffsets("tool", Map.of(new TopicPartition("tool", 0), 0L))
                        .all()
                        .get())
            .hasCauseInstanceOf(GroupNotEmptyException.class);
      }
    }
    run(TOOL, "--reset-offsets --group tool --topic tool --to-offset 3 --execute");
    assertThat(receive(queue)).containsExactly(3L, 4L);
    assertThat(run(TOOL, "--delete-offsets --group tool --topic tool")).contains("Successful");
    assertThat(receive(queue)).containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(run(TOOL, "--delete --group tool")).contains("successful");
    assertThat(run(TOOL, "--list")).doesNotContain("tool");
    assertThat(receive(queue)).containsExactly(0L, 1L, 2L, 3L, 4L);
  }

  private static List<Long> receive(ShareQueue queue) throws Exception {
    try (var consumer = queue.consumer()) {
      var records = ShareQueue.poll(consumer);
      records.forEach(consumer::acknowledge);
      assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
      return records.stream().map(ConsumerRecord::offset).toList();
    }
  }

  /// The output of a tool, with single spaces between its words.
  private static String run(String tool, String arguments) throws Exception {
    return BROKER.kafkaTool(tool, arguments.split(" ", -1)).replaceAll(" +", " ");
  }
}
