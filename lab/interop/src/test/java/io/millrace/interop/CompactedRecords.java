package io.millrace.interop;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Writes records of every kind into a compacted topic with one partition: five codecs, tombstones,
/// committed and aborted transactions, and records outside of any. Knows what compaction leaves of
/// them: the last record of each key, with its offset and value, where aborted records do not
/// count.
public final class CompactedRecords {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int TOMBSTONE = -1;
  private static final String KEY = "key-";
  private static final Duration POLL = Duration.ofMillis(200);

  private final KafkaClients clients;
  private final String topic;
  private final int segmentBytes;
  private final String filling;
  private final SplittableRandom random = new SplittableRandom(5);

  /// The last offset of each key, -1 if there is none, and the number in its value.
  private final long[] offsets;

  private final int[] values;
  private int written;

  /// @param keys the number of keys; most records use the first fortieth of them
  /// @param valueBytes the minimum size of a value
  public CompactedRecords(
      KafkaClients clients, String topic, int segmentBytes, int keys, int valueBytes) {
    this.clients = clients;
    this.topic = topic;
    this.segmentBytes = segmentBytes;
    this.filling = "x".repeat(valueBytes);
    this.offsets = new long[keys];
    this.values = new int[keys];
    Arrays.fill(offsets, -1);
  }

  public void createTopic() throws Exception {
    clients.createTopic(
        topic,
        1,
        "cleanup.policy",
        "compact",
        "min.cleanable.dirty.ratio",
        "0.01",
        "segment.bytes",
        Integer.toString(segmentBytes));
  }

  /// Each round has a codec, and writes as many records outside of a transaction as in one.
  public void write(int rounds, int recordsEach) {
    for (int round = 0; round < rounds; round++) {
      String codec = CODECS.get(round % CODECS.size());
      String id = "writer-" + round % 3;
      try (var plain = clients.producer("compression.type", codec);
          var transactional = clients.producer("compression.type", codec, "transactional.id", id)) {
        write(plain, recordsEach, true);
        plain.flush();
        transactional.initTransactions();
        transactional.beginTransaction();
        boolean isCommitted = round % 4 != 3;
        write(transactional, recordsEach, isCommitted);
        if (isCommitted) {
          transactional.commitTransaction();
        } else {
          transactional.abortTransaction();
        }
      }
    }
    // The active segment may stay uncompacted, so filler records follow those that count.
    try (var producer = clients.producer()) {
      String value = "x".repeat(500);
      for (int i = 0; i < 5 * (segmentBytes / 1000); i++) {
        var _ = producer.send(new ProducerRecord<>(topic, "after-" + i, value));
      }
    }
  }

  private void write(KafkaProducer<String, String> producer, int records, boolean counts) {
    for (int i = 0; i < records; i++) {
      int key = random.nextInt(random.nextInt(4) == 0 ? offsets.length : offsets.length / 40);
      int number = random.nextInt(8) == 0 ? TOMBSTONE : written++;
      var record = new ProducerRecord<>(topic, KEY + key, value(number));
      var _ =
          producer.send(
              record,
              (sent, e) -> {
                if (counts && e == null && sent.offset() > offsets[key]) {
                  offsets[key] = sent.offset();
                  values[key] = number;
                }
              });
    }
    producer.flush();
  }

  private @Nullable String value(int number) {
    return number == TOMBSTONE ? null : number + filling;
  }

  /// Whether the topic has what compaction leaves, and nothing else.
  public boolean areCompacted() {
    long expected = Arrays.stream(offsets).filter(offset -> offset >= 0).count();
    long found = 0;
    List<TopicPartition> partitions = KafkaClients.partitions(topic, 1);
    try (var consumer = clients.consumer("max.poll.records", 100_000)) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = consumer.endOffsets(partitions).values().iterator().next();
      while (consumer.position(partitions.getFirst()) < end) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          if (!record.key().startsWith(KEY)) {
            continue;
          }
          int key = Integer.parseInt(record.key().substring(KEY.length()));
          if (record.offset() != offsets[key]
              || !Objects.equals(record.value(), value(values[key]))) {
            return false;
          }
          found++;
        }
      }
    }
    return found == expected;
  }
}
