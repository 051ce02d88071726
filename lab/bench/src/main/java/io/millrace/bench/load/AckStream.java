package io.millrace.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Writes a thousand records a second to the partitions in turn, with `acks=all` and otherwise the
/// defaults of the client, and measures gaps between acknowledgements.
public final class AckStream implements AutoCloseable {
  private static final int RECORD_BYTES = 200;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long NOTHING = Long.MAX_VALUE;

  private final KafkaProducer<byte[], byte[]> producer;
  private final List<TopicPartition> partitions;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicReference<String> firstFailure = new AtomicReference<>("none");
  private final AtomicLong longestNs = new AtomicLong();

  /// [#awaitAfter] waits for the acknowledgement of a record that was sent after this time.
  private final AtomicLong sentAfterNs = new AtomicLong(NOTHING);

  private final AtomicLong acknowledgedAtNs = new AtomicLong(NOTHING);
  private final Thread thread;

  public AckStream(String bootstrap, List<TopicPartition> partitions) {
    this.producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap, "acks", "all", "max.block.ms", "120000"),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    this.partitions = partitions;
    this.thread = Thread.ofPlatform().name("acks").start(this::run);
  }

  private void run() {
    try {
      for (int i = 0; !stopped.get(); i = (i + 1) % partitions.size()) {
        TopicPartition to = partitions.get(i);
        long sentNs = System.nanoTime();
        var _ =
            producer.send(
                new ProducerRecord<>(to.topic(), to.partition(), null, new byte[RECORD_BYTES]),
                (_, e) -> answered(sentNs, e));
        Thread.sleep(1);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  private void answered(long sentNs, @org.jspecify.annotations.Nullable Exception e) {
    if (e != null) {
      failed(e);
      return;
    }
    long nowNs = System.nanoTime();
    longestNs.accumulateAndGet(nowNs - sentNs, Math::max);
    if (sentAfterNs.get() != NOTHING && sentNs - sentAfterNs.get() > 0) {
      acknowledgedAtNs.compareAndSet(NOTHING, nowNs);
    }
  }

  private void failed(Exception e) {
    failures.incrementAndGet();
    firstFailure.compareAndSet("none", e.toString());
  }

  /// Disturbs the cluster, and waits for the first acknowledgement of a record that was sent after
  /// that. Returns how long that took.
  public Duration awaitAfter(Disturbance disturbance) throws Exception {
    acknowledgedAtNs.set(NOTHING);
    long startNs = System.nanoTime();
    disturbance.run();
    // The process may have acknowledged records until it was gone.
    long goneNs = System.nanoTime();
    sentAfterNs.set(goneNs);
    while (acknowledgedAtNs.get() == NOTHING) {
      if (System.nanoTime() - startNs > LIMIT.toNanos()) {
        throw new IllegalStateException(
            "nothing acknowledged within %s; failures: %d, the first: %s"
                .formatted(LIMIT, failures(), firstFailure()));
      }
      Thread.sleep(1);
    }
    sentAfterNs.set(NOTHING);
    return Duration.ofNanos(acknowledgedAtNs.get() - startNs);
  }

  /// A disturbance of the cluster.
  public interface Disturbance {
    void run() throws Exception;
  }

  /// The number of sends that failed after all retries.
  public long failures() {
    return failures.get();
  }

  public String firstFailure() {
    return String.valueOf(firstFailure.get());
  }

  /// The longest time from a send to its acknowledgement.
  public Duration longest() {
    return Duration.ofNanos(longestNs.get());
  }

  /// Resets [#longest] to zero.
  public void forgetLongest() {
    longestNs.set(0);
  }

  /// Stops sending, and waits for the outstanding acknowledgements.
  public void finish() throws InterruptedException {
    stopped.set(true);
    thread.join();
    producer.flush();
  }

  @Override
  public void close() {
    stopped.set(true);
    producer.close(Duration.ofSeconds(5));
  }
}
