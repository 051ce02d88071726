package io.millrace.bench.raw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.bench.load.Clients;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.test.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class RawLoadTest {
  /// The number of requests ends each run long before this time.
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final TestBroker BROKER = TestBroker.start();

  @AfterAll
  static void stop() {
    BROKER.close();
  }

  @Test
  void kafkasConsumerReadsExactlyWhatWasAcknowledged() throws Exception {
    Clients.createTopic(BROKER.bootstrap(), "written", 5);
    long startMs = System.currentTimeMillis();
    RawLoad.Result result;
    try (var load = new RawLoad(BROKER.bootstrap(), "written")) {
      load.addProducers(new Producers(3, 2, 4, 300, 0));
      load.addReadersFromEnd(2);
      result = load.run(LIMIT, 100);
    }

    assertThat(result.requests()).isEqualTo(100);
    assertThat(result.recordsAcknowledged()).isEqualTo(800);
    assertThat(result.recordsRead()).isEqualTo(1600);
    assertThat(result.latency()).isEmpty();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            BROKER.bootstrap(),
            "check.crcs",
            "true",
            "fetch.max.wait.ms",
            "10");
    List<TopicPartition> partitions =
        IntStream.range(0, 5).mapToObj(index -> new TopicPartition("written", index)).toList();
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var ends = consumer.endOffsets(partitions).values();
      assertThat(ends).allMatch(end -> end > 0);
      assertThat(ends.stream().mapToLong(Long::longValue).sum()).isEqualTo(800);
      int read = 0;
      while (read < 800) {
        for (var record : consumer.poll(LIMIT)) {
          assertThat(record.value()).hasSize(300);
          assertThat(record.timestamp()).isGreaterThan(startMs - LIMIT.toMillis());
          read++;
        }
      }
      assertThat(read).isEqualTo(800);
    }
  }

  @Test
  void readersCatchUpWithWhatWasSentAtAFixedRate() throws Exception {
    Clients.createTopic(BROKER.bootstrap(), "backlog", 2);
    try (var load = new RawLoad(BROKER.bootstrap(), "backlog")) {
      // Each partition gets more than one fetch returns.
      load.addProducers(new Producers(2, 1, 64, 1000, 5000));
      assertThat(load.run(LIMIT, 50).latency().orElseThrow().p50Ms()).isPositive();
    }
    try (var load = new RawLoad(BROKER.bootstrap(), "backlog")) {
      load.addReadersFromStart(2);
      assertThat(load.run(LIMIT).recordsRead()).isEqualTo(2 * 50 * 64);
    }
  }

  @Test
  void anErrorInAResponseFailsTheRun() throws Exception {
    Clients.createTopic(BROKER.bootstrap(), "failing", 1);
    try (var load = new RawLoad(BROKER.bootstrap(), "failing")) {
      load.addProducers(new Producers(1, 1, 1, 10, 0));
      BROKER.fail(ApiKey.PRODUCE, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
      assertThatIOException()
          .isThrownBy(() -> load.run(LIMIT, 1))
          .withMessageContaining("Produce to failing-0 failed with NOT_ENOUGH_REPLICAS");
    }
  }
}
