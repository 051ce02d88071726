package io.millrace.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.queue.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/// Writes to the topic of [Queues] at an even pace. All records have a key, and some a delivery
/// time.
final class QueueProducer implements Runnable {
  private static final int KEYS = 200;
  private static final int MAX_DELAY_MS = 2_000;
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(12);

  private final Session session;
  private final List<QueueGroup> groups;
  private final long paceNs;
  private final SplittableRandom random;
  private long number;

  QueueProducer(Session session, List<QueueGroup> groups, int rate, SplittableRandom random) {
    this.session = session;
    this.groups = groups;
    this.paceNs = 1_000_000_000L / rate;
    this.random = random;
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      KafkaProducer<byte[], byte[]> producer = session.clients().producer(Map.of());
      try {
        while (session.isRunning()) {
          send(producer);
          Pace.until(System.nanoTime() + paceNs);
        }
      } catch (KafkaException e) {
        // A new producer takes over.
        Pace.millis(100);
      } finally {
        producer.close(CLOSE_LIMIT);
      }
    }
  }

  private void send(KafkaProducer<byte[], byte[]> producer) {
    String key = "k" + random.nextInt(KEYS);
    String value = session.run() + "-" + number++;
    Map<String, String> headers = new HashMap<>(Map.of("trace", "t" + number));
    if (random.nextInt(10) == 0) {
      headers.put(
          Message.DELIVER_AT,
          Long.toString(System.currentTimeMillis() + random.nextInt(MAX_DELAY_MS)));
    }
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(Queues.TOPIC, key.getBytes(UTF_8), value.getBytes(UTF_8));
    headers.forEach((name, text) -> record.headers().add(name, text.getBytes(UTF_8)));
    var _ =
        producer.send(
            record,
            (metadata, e) -> {
              if (e == null) {
                groups.forEach(
                    group ->
                        group
                            .history()
                            .produced(metadata.partition(), new Message(key, value, headers)));
              }
            });
  }
}
