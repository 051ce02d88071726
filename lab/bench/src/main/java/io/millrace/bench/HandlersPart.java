package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.record.StoredRecord;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Slow handlers in a group of Millrace's client, ordered by key, across a rebalance. Fails if a
/// record is lost, handled twice or out of order.
final class HandlersPart implements Part {
  private static final String TOPIC = "handled";
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 1_000_000;
  private static final int KEYS = 50_000;
  private static final int CONCURRENCY = 500;
  private static final Duration HANDLING = Duration.ofMillis(10);

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    Clients.createTopic(broker.bootstrap(), TOPIC, PARTITIONS);
    Clients.awaitGroups(broker.bootstrap());
    try (Client first = Client.connect(broker.bootstrap());
        Client second = Client.connect(broker.bootstrap())) {
      Topic<String, String> topic = first.topic(TOPIC);
      for (int i = 0; i < RECORDS; i++) {
        var _ = topic.post(Integer.toString(i % KEYS), Integer.toString(i / KEYS));
      }
      first.flush();
      recorder.record(Measure.HANDLERS_TIME, new Group().seconds(first, second));
    }
  }

  /// Two members. The second joins when a tenth of the records is done.
  private static final class Group {
    /// Shared, so that the second member adds no handlers and the ideal time stays the same.
    private final Semaphore handlers = new Semaphore(CONCURRENCY);

    private final AtomicIntegerArray nextOfKey = new AtomicIntegerArray(KEYS);
    private final AtomicInteger unexpected = new AtomicInteger();
    private final CountDownLatch tenth = new CountDownLatch(RECORDS / 10);
    private final CountDownLatch all = new CountDownLatch(RECORDS);

    double seconds(Client first, Client second) throws InterruptedException {
      var ofSecond = new AtomicInteger();
      long startNs = System.nanoTime();
      double seconds;
      try (Subscription _ = join(first, new AtomicInteger())) {
        await(tenth);
        try (Subscription _ = join(second, ofSecond)) {
          await(all);
          seconds = (System.nanoTime() - startNs) / 1e9;
        }
      }
      if (unexpected.get() > 0 || ofSecond.get() == 0) {
        throw new IllegalStateException(
            "%s records came twice or out of order; the second member handled %s"
                .formatted(unexpected, ofSecond));
      }
      return seconds;
    }

    private Subscription join(Client client, AtomicInteger handled) {
      return client
          .topic(TOPIC)
          .consume("handlers")
          .concurrency(CONCURRENCY)
          .start(
              record -> {
                handle(record);
                handled.incrementAndGet();
              });
    }

    private void handle(StoredRecord<String, String> record) throws InterruptedException {
      handlers.acquire();
      try {
        Thread.sleep(HANDLING);
      } finally {
        handlers.release();
      }
      int key = Integer.parseInt(String.valueOf(record.key()));
      int number = Integer.parseInt(String.valueOf(record.value()));
      if (!nextOfKey.compareAndSet(key, number, number + 1)) {
        unexpected.incrementAndGet();
      }
      tenth.countDown();
      all.countDown();
    }

    private void await(CountDownLatch records) throws InterruptedException {
      if (!records.await(5, TimeUnit.MINUTES)) {
        throw new IllegalStateException(all.getCount() + " records were not handled");
      }
    }
  }
}
