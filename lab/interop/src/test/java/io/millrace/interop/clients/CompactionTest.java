package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.CompactedRecords;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.KafkaJs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Compacted topics as clients see them, while they are compacted again and again.
@Tag("interop")
final class CompactionTest {
  private static final int KEYS = 50;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final String FILLING = "x".repeat(500);

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "log.cleaner.backoff.ms", "100", "group.initial.rebalance.delay.ms", "0");

  private final KafkaClients clients = BROKER.clients();

  @Test
  void lastValueOfEachKeyStays() throws Exception {
    String topic = "compacted";
    new CompactedRecords(clients, topic, SEGMENT_BYTES, KEYS, 0).createTopic();
    Map<String, String> expected = new HashMap<>();
    try (KafkaProducer<String, String> producer = clients.producer()) {
      for (int i = 0; i < 30_000; i++) {
        String key = "key-" + i % KEYS;
        String value = i % 7 == 0 ? null : i + FILLING;
        var _ = producer.send(new ProducerRecord<>(topic, key, value));
        expected.put(key, value);
      }
    }

    List<ConsumerRecord<String, String>> records = clients.readAll(topic);
    while (records.size() > 10_000) {
      records = clients.readAll(topic);
    }

    Map<String, String> found = new HashMap<>();
    records.forEach(record -> found.put(record.key(), record.value()));
    assertThat(found).isEqualTo(expected);
    assertThat(records).isSortedAccordingTo((a, b) -> Long.compare(a.offset(), b.offset()));
  }

  /// `interop/compaction` does the same with any number of records.
  @Test
  void nothingElseIsLeft() throws Exception {
    var records = new CompactedRecords(clients, "exact", SEGMENT_BYTES, 2_000, 500);
    records.createTopic();
    records.write(25, 400);

    KafkaClients.await("only the last records are left", records::areCompacted);
  }

  /// Whole segments lose their records, and batches without records stay between the others: those
  /// of idempotent producers and of aborted transactions.
  @Test
  void otherClientsGetPastBatchesWithoutRecords() throws Exception {
    String topic = "emptied";
    clients.createTopic(
        topic,
        1,
        "cleanup.policy",
        "compact",
        "segment.bytes",
        "" + SEGMENT_BYTES,
        "min.cleanable.dirty.ratio",
        "0.01",
        "max.compaction.lag.ms",
        "500");
    List<String> expected = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      try (KafkaProducer<String, String> producer = clients.producer();
          KafkaProducer<String, String> aborting = clients.producer("transactional.id", topic)) {
        for (int i = 0; i < 6; i++) {
          producer.send(new ProducerRecord<>(topic, "last", FILLING.repeat(500))).get();
        }
        aborting.initTransactions();
        aborting.beginTransaction();
        aborting.send(new ProducerRecord<>(topic, "aborted", "x")).get();
        aborting.abortTransaction();
        expected.add("stays-" + round);
        producer.send(new ProducerRecord<>(topic, expected.getLast(), "x")).get();
        producer.send(new ProducerRecord<>(topic, "last", "x")).get();
      }
    }
    expected.add("last");
    KafkaClients.await("compaction", () -> clients.readAll(topic).size() == expected.size());

    assertThat(
            clients.readAll(
                topic, "isolation.level", "read_committed", "max.partition.fetch.bytes", 1))
        .extracting(ConsumerRecord::key)
        .isEqualTo(expected);
    Path python = Repository.find().root().resolve("lab/interop/python/reader.py");
    Path node = KafkaJs.install("reader.js");
    for (String maxBytes : List.of("1", "1000000")) {
      for (List<String> program :
          List.of(
              List.of("/usr/bin/python3", python.toString()), List.of("node", node.toString()))) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(BROKER.bootstrap(), topic, maxBytes));
        assertThat(Tool.run(command).orFail().output().lines())
            .as("%s", command)
            .isEqualTo(expected);
      }
    }
  }
}
