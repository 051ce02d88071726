package io.millrace.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Kafka's share consumers, each on a thread of its own, which accept all records of a topic.
public final class ShareConsumers implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong accepted = new AtomicLong();
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private volatile boolean isClosed;

  /// Starts a new group at the beginning of the topic.
  public ShareConsumers(
      String bootstrap,
      String group,
      String topic,
      int count,
      Consumer<ConsumerRecord<byte[], byte[]>> handler)
      throws Exception {
    try (Admin admin = Clients.admin(bootstrap)) {
      var earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
          .all()
          .get();
    }
    List<KafkaShareConsumer<byte[], byte[]>> consumers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      consumers.add(
          new KafkaShareConsumer<>(
              Map.<String, Object>of(
                  "bootstrap.servers",
                  bootstrap,
                  "group.id",
                  group,
                  "enable.metrics.push",
                  "false"),
              new ByteArrayDeserializer(),
              new ByteArrayDeserializer()));
    }
    consumers.forEach(
        consumer ->
            threads.add(Thread.ofPlatform().start(() -> consume(consumer, topic, handler))));
  }

  private void consume(
      KafkaShareConsumer<byte[], byte[]> consumer,
      String topic,
      Consumer<ConsumerRecord<byte[], byte[]>> handler) {
    try (consumer) {
      consumer.setAcknowledgementCommitCallback(
          (offsets, error) -> {
            if (error == null) {
              offsets.values().forEach(each -> accepted.addAndGet(each.size()));
            } else {
              failure.compareAndSet(null, error);
            }
          });
      consumer.subscribe(List.of(topic));
      while (!isClosed) {
        consumer.poll(Duration.ofMillis(200)).forEach(handler);
      }
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
    }
  }

  /// Waits until the broker has confirmed at least this many acknowledgements. Returns their
  /// number.
  public long awaitAccepted(long count) throws Exception {
    long deadlineNs = System.nanoTime() + LIMIT.toNanos();
    while (accepted.get() < count) {
      if (failure.get() != null) {
        throw failure.get();
      } else if (System.nanoTime() > deadlineNs) {
        throw new TimeoutException(accepted.get() + " of " + count + " records are accepted");
      }
      Thread.sleep(5);
    }
    return accepted.get();
  }

  @Override
  public void close() {
    isClosed = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
