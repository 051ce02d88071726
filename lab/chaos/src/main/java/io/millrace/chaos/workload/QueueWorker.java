package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.queue.Delivery;
import io.millrace.checker.queue.Place;
import io.millrace.checker.queue.Request;
import io.millrace.checker.queue.Span;
import io.millrace.checker.queue.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;

/// A member of a share group, with Kafka's consumer. It accepts most records, and releases or
/// rejects the others.
final class QueueWorker implements Runnable {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(3);

  private final Session session;
  private final QueueGroup group;
  private final SplittableRandom random;

  QueueWorker(Session session, QueueGroup group, SplittableRandom random) {
    this.session = session;
    this.group = group;
    this.random = random;
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  private void live() {
    String member = "p" + session.recording().nextProcess();
    long crashNs = session.nextCrashNs(random);
    // The consumer fetches in the background, so it may have got a record at any time of its life.
    long bornNs = System.nanoTime();
    long bornMs = System.currentTimeMillis();
    KafkaShareConsumer<byte[], byte[]> consumer =
        session.clients().shareConsumer(group.name(), random.nextBoolean());
    try {
      consumer.subscribe(List.of(Queues.TOPIC));
      while (session.isRunning() && System.nanoTime() < crashNs) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
        if (!records.isEmpty()) {
          handle(consumer, records, member, group.since(bornNs, bornMs));
        }
      }
    } finally {
      try {
        consumer.close(Duration.ofSeconds(session.isRunning() ? random.nextInt(2) : 0));
      } catch (KafkaException e) {
        // The consumer is gone in this case too.
      }
    }
  }

  private void handle(
      KafkaShareConsumer<byte[], byte[]> consumer,
      ConsumerRecords<byte[], byte[]> records,
      String member,
      Span fetch) {
    Pace.millis(random.nextInt(50));
    long startNs = System.nanoTime();
    long startMs = System.currentTimeMillis();
    Map<Integer, Request> requests = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      Delivery delivery =
          new Delivery(
              new Place(record.partition(), record.offset()),
              QueueGroup.message(record),
              record.deliveryCount().orElseThrow(),
              member,
              Delivery.UNKNOWN,
              Delivery.UNKNOWN,
              fetch);
      Verdict verdict = verdictOn(record.offset());
      group.history().delivered(delivery);
      group
          .history()
          .acknowledging(
              delivery,
              verdict,
              requests.computeIfAbsent(record.partition(), _ -> new Request(startNs)));
      consumer.acknowledge(record, AcknowledgeType.valueOf(verdict.name()));
    }
    commit(consumer)
        .forEach(
            (partition, error) -> {
              Request request = requests.get(partition.partition());
              if (request != null && error.isEmpty()) {
                request.succeed(group.since(startNs, startMs));
              }
            });
  }

  private static Map<TopicIdPartition, Optional<KafkaException>> commit(
      KafkaShareConsumer<byte[], byte[]> consumer) {
    try {
      return consumer.commitSync(COMMIT_LIMIT);
    } catch (TimeoutException e) {
      // The outcome is unknown for all partitions.
      return Map.of();
    }
  }

  /// Some records fail every time, and the others now and then.
  private Verdict verdictOn(long offset) {
    int percent = random.nextInt(100);
    return offset % 50 == 7 || percent < 10
        ? Verdict.RELEASE
        : percent < 13 ? Verdict.REJECT : Verdict.ACCEPT;
  }
}
