package io.millrace.bench.raw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.bench.load.Clients;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.Compression;
import io.millrace.test.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    assertThat(result.toAcknowledgement().count()).isZero();
    assertThat(result.toReader().count()).isZero();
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
      assertThat(load.run(LIMIT, 50).toAcknowledgement().count()).isEqualTo(50);
    }
    try (var load = new RawLoad(BROKER.bootstrap(), "backlog")) {
      load.addReadersFromStart(2);
      assertThat(load.run(LIMIT).recordsRead()).isEqualTo(2 * 50 * 64);
    }
  }

  @Test
  void everyBatchTellsEveryReaderWhenItWasDue() throws Exception {
    Clients.createTopic(BROKER.bootstrap(), "followed", 4);
    try (var load = new RawLoad(BROKER.bootstrap(), "followed")) {
      load.addProducers(new Producers(2, 3, 2, 100, 5000));
      load.addReadersFromEnd(2);
      RawLoad.Result result = load.run(LIMIT, 20);

      assertThat(result.toReader().count()).isEqualTo(20 * 3 * 2);
      for (Percentile percentile : Percentile.values()) {
        assertThat(result.toReader().milliseconds(percentile))
            .isBetween(0.0, result.seconds() * 1000);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"LZ4, 180", "ZSTD, 300"})
  void compressedBatchesStayValidWhenPatched(Compression compression, int records)
      throws Exception {
    var producers = new Producers(2, 3, records, 300, 0, compression);
    assertThat(Batches.of(producers, 1, (short) 0, new SplittableRandom(0)).remaining())
        .isBetween(15_000, 18_000);
    Clients.createTopic(BROKER.bootstrap(), compression.name(), 4);
    try (var load = new RawLoad(BROKER.bootstrap(), compression.name())) {
      load.addProducers(producers);
      load.addReadersFromEnd(1);
      assertThat(load.run(LIMIT, 6).recordsRead()).isEqualTo(6L * 3 * records);
    }
  }

  @Test
  void retriesWriteEveryRecordOnce() throws Exception {
    Clients.createTopic(BROKER.bootstrap(), "retried", 20);
    try (var load = new RawLoad(BROKER.bootstrap(), "retried")) {
      load.retryNotLeader();
      load.addProducers(new Producers(1, 3, 2, 10, 0));
      BROKER.fail(ApiKey.PRODUCE, ErrorCode.NOT_LEADER_OR_FOLLOWER, 1);
      RawLoad.Result result = load.run(LIMIT, 30);
      assertThat(result.retries()).isOne();
      assertThat(result.recordsAcknowledged()).isEqualTo(180);
    }
    try (var load = new RawLoad(BROKER.bootstrap(), "retried")) {
      load.addReadersFromStart(1);
      assertThat(load.run(LIMIT).recordsRead()).isEqualTo(180);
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
