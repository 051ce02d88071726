package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Writes to the partitions of one topic in turn, at an even pace. Each record is an operation of
/// its own. After a send with an unknown outcome, a new producer takes over.
final class PlainProducer implements Runnable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(12);

  private final Session session;
  private final String topic;
  private final long paceNs;
  private final SplittableRandom random;

  PlainProducer(Session session, String topic, int rate, SplittableRandom random) {
    this.session = session;
    this.topic = topic;
    this.paceNs = 1_000_000_000L / Math.max(1, rate);
    this.random = random;
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  /// One producer instance. After a failure the client assigns new sequence numbers to the records
  /// in flight; `failures` distinguishes them from the old ones.
  private record Life(KafkaProducer<byte[], byte[]> producer, int process, AtomicLong failures) {
    long epoch() {
      return process * 1_000_000L + failures.get();
    }
  }

  private void live() {
    long crashNs = session.nextCrashNs(random);
    Life life =
        new Life(
            session.clients().producer(Map.of()),
            session.recording().nextProcess(),
            new AtomicLong());
    long nextNs = System.nanoTime();
    for (long number = 0;
        session.isRunning() && life.failures().get() == 0 && System.nanoTime() < crashNs;
        number++) {
      send(life, number);
      nextNs = Math.max(nextNs + paceNs, System.nanoTime() - 1_000_000_000L);
      Pace.until(nextNs);
    }
    // Records in flight may still be acknowledged, unless the client crashes. The next producer
    // does not wait for that.
    boolean crashes = life.failures().get() > 0 || (session.isRunning() && random.nextBoolean());
    Duration limit = crashes ? Duration.ZERO : CLOSE_LIMIT;
    Thread closing = Thread.ofPlatform().name("close").start(() -> life.producer().close(limit));
    if (!session.isRunning()) {
      Closing.await(closing);
    }
  }

  private void send(Life life, long number) {
    int partition = (int) (number % Keys.PARTITIONS);
    int key = session.keys().of(topic, partition);
    long value = Payload.value(life.process(), number);
    int sequence = (int) (number / Keys.PARTITIONS);
    byte[] bytes = new Payload(session.run(), key, value).encode();
    long invokedNs = System.nanoTime();
    try {
      var _ =
          life.producer()
              .send(
                  new ProducerRecord<>(topic, partition, null, bytes),
                  (metadata, e) -> {
                    long offset = e == null ? metadata.offset() : Mop.UNKNOWN;
                    Event.Type type = e == null ? Event.Type.OK : outcome(e);
                    Mop.Write write = new Mop.Write(key, value, offset, life.epoch(), sequence);
                    if (e == null) {
                      session.availability().acknowledged(key, System.nanoTime());
                    } else {
                      life.failures().incrementAndGet();
                    }
                    add(invokedNs, type, write);
                  });
    } catch (RuntimeException e) {
      Mop.Write write = new Mop.Write(key, value, Mop.UNKNOWN, life.epoch(), sequence);
      life.failures().incrementAndGet();
      add(invokedNs, Event.Type.INFO, write);
    }
  }

  /// Many sends are in flight at once, so each gets a process of its own in the history.
  private void add(long invokedNs, Event.Type type, Mop.Write write) {
    session.recording().add(session.recording().nextProcess(), invokedNs, type, Work.send(write));
  }

  /// Only a few errors prove that nothing was written.
  private static Event.Type outcome(Exception e) {
    boolean definite =
        e instanceof AuthorizationException
            || e instanceof InvalidProducerEpochException
            || e instanceof ProducerFencedException
            || e instanceof OutOfOrderSequenceException
            || e instanceof UnknownTopicOrPartitionException;
    return definite ? Event.Type.FAIL : Event.Type.INFO;
  }
}
