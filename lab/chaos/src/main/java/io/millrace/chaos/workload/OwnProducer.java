package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Like [PlainProducer], with Millrace's own client, which continues after a failure.
final class OwnProducer implements Runnable {
  private final Session session;
  private final String topic;
  private final long paceNs;
  private final SplittableRandom random;

  OwnProducer(Session session, String topic, int rate, SplittableRandom random) {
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

  private void live() {
    long crashNs = session.nextCrashNs(random);
    int process = session.recording().nextProcess();
    Client client = session.clients().own(true);
    Topic<byte[], byte[]> target = Clients.bytes(client, topic);
    long nextNs = System.nanoTime();
    for (long number = 0; session.isRunning() && System.nanoTime() < crashNs; number++) {
      send(target, process, number);
      nextNs = Math.max(nextNs + paceNs, System.nanoTime() - 1_000_000_000L);
      Pace.until(nextNs);
    }
    // Close in the background, so that the next client starts while records are still in flight.
    Thread closing = Thread.ofPlatform().name("close").start(client::close);
    if (!session.isRunning()) {
      Closing.await(closing);
    }
  }

  private void send(Topic<byte[], byte[]> target, int process, long number) {
    int partition = (int) (number % Keys.PARTITIONS);
    int key = session.keys().of(topic, partition);
    long value = Payload.value(process, number);
    int sequence = (int) (number / Keys.PARTITIONS);
    byte[] bytes = new Payload(session.run(), key, value).encode();
    long invokedNs = System.nanoTime();
    var _ =
        target
            .sendAsync(NewRecord.<byte[], byte[]>of(null, bytes).withPartition(partition))
            .whenComplete(
                (receipt, failure) -> {
                  long offset = receipt == null ? Mop.UNKNOWN : receipt.offset();
                  if (receipt != null) {
                    session.availability().acknowledged(key, System.nanoTime());
                  }
                  Mop.Write write = new Mop.Write(key, value, offset, process, sequence);
                  session
                      .recording()
                      .add(
                          session.recording().nextProcess(),
                          invokedNs,
                          outcome(receipt, failure),
                          Work.send(write));
                });
  }

  /// The client itself reports whether a failure proves that nothing was written.
  private static Event.Type outcome(@Nullable Receipt receipt, @Nullable Throwable failure) {
    if (receipt != null) {
      return Event.Type.OK;
    }
    return switch (failure) {
      case ClientException.TimedOut late when late.mayHaveHappened() -> Event.Type.INFO;
      // A close that runs out of time also fails the records that are in flight.
      case ClientException.Closed _ -> Event.Type.INFO;
      case ClientException e -> Event.Type.FAIL;
      case null, default -> Event.Type.INFO;
    };
  }
}
