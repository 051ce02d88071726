package io.millrace.bench;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Slow handlers in a share group of Millrace's client, on one partition, which the broker orders
/// by key. Fails if a record is lost, handled twice or out of order. A cluster without key order
/// skips this part.
final class QueueHandlersPart implements Part {
  private static final int RECORDS = 100_000;
  private static final int KEYS = 10_000;
  private static final int CONCURRENCY = 500;
  private static final Duration HANDLING = Duration.ofMillis(10);

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    try (Client client = Client.connect(broker.bootstrap())) {
      if (client.admin().queues().hasExtensions()) {
        // The first run has the cold JVMs, and waits for the internal topics.
        recorder.record(Measure.QUEUE_HANDLERS_COLD_TIME, seconds(client, "cold"));
        recorder.record(Measure.QUEUE_HANDLERS_TIME, seconds(client, "warm"));
      }
    }
  }

  /// Returns the time from joining the group until the last acknowledgement is stored.
  ///
  /// @param name of the topic and of the group
  private static double seconds(Client client, String name) throws InterruptedException {
    client.admin().topics().create(NewTopic.of(name).withPartitions(1));
    client
        .admin()
        .settings()
        .change(
            SettingsOf.GROUP,
            name,
            Map.of(
                "share.auto.offset.reset",
                Optional.of("earliest"),
                "share.order",
                Optional.of("key")));
    Topic<String, String> topic = client.topic(name);
    for (int i = 0; i < RECORDS; i++) {
      var _ = topic.post(Integer.toString(i % KEYS), Integer.toString(i / KEYS));
    }
    client.flush();
    var nextOfKey = new AtomicIntegerArray(KEYS);
    var unexpected = new AtomicInteger();
    var all = new CountDownLatch(RECORDS);
    long startNs = System.nanoTime();
    try (Subscription subscription =
        topic
            .queue(name)
            .concurrency(CONCURRENCY)
            .start(
                record -> {
                  Thread.sleep(HANDLING);
                  int number = Integer.parseInt(String.valueOf(record.value()));
                  if (!nextOfKey.compareAndSet(
                      Integer.parseInt(String.valueOf(record.key())), number, number + 1)) {
                    unexpected.incrementAndGet();
                  }
                  all.countDown();
                })) {
      if (!all.await(1, TimeUnit.MINUTES) || unexpected.get() > 0) {
        throw new IllegalStateException(
            "%d records were not handled, and %s came twice or out of order"
                .formatted(all.getCount(), unexpected));
      }
      subscription.commit();
      return (System.nanoTime() - startNs) / 1e9;
    }
  }
}
