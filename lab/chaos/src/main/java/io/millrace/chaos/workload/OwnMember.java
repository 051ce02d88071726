package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Order;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;

/// A member of a group with Millrace's own client. Now and then it leaves, and a new one joins.
final class OwnMember implements Runnable {
  private static final Duration HAND_OVER = Duration.ofSeconds(10);

  private final Session session;
  private final SplittableRandom random;
  private final Function<Client, Subscription> join;

  private OwnMember(Session session, SplittableRandom random, Function<Client, Subscription> join) {
    this.session = session;
    this.random = random;
    this.join = join;
  }

  /// Handles each committed record at least once, in the order of its partition.
  static OwnMember reader(Session session, SplittableRandom random) {
    return new OwnMember(
        session,
        random,
        client ->
            Clients.bytes(client, Keys.TRANSACTIONAL)
                .consume("group-own")
                .handOver(HAND_OVER)
                .order(Order.PARTITION)
                .concurrency(Keys.PARTITIONS)
                .start(record -> session.recording().handled(read(session, record))));
  }

  /// Copies each record exactly once, like [Pipeline], but to a topic of its own.
  static OwnMember pipeline(Session session, SplittableRandom random) {
    return new OwnMember(
        session,
        random,
        client ->
            Clients.bytes(client, Keys.PIPE_IN)
                .consume("pipeline-own")
                .handOver(HAND_OVER)
                .startExactlyOnce(
                    (record, transaction) ->
                        transaction.send(
                            Clients.bytes(client, Keys.OWN_PIPE_OUT), copy(session, record))));
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  private void live() {
    long endNs = session.nextCrashNs(random);
    try (Client client = session.clients().own(true)) {
      Subscription member = join.apply(client);
      while (session.isRunning() && System.nanoTime() < endNs && member.failure() == null) {
        Pace.millis(100);
      }
      if (member.failure() != null) {
        // No cluster fault may end a subscription.
        session.recording().anomaly("member", String.valueOf(member.failure()));
        Pace.millis(1000);
      }
    } catch (ClientException.TimedOut e) {
      // No node responded to the first request.
    }
  }

  /// Records a read and returns its value. Each read has a process of its own, because retries and
  /// rebalances repeat records.
  private static long read(Session session, StoredRecord<byte[], byte[]> record) {
    Reads.add(
        session,
        session.recording().nextProcess(),
        System.nanoTime(),
        true,
        List.of(),
        List.of(record));
    return Payload.decode(Objects.requireNonNull(record.value())).value();
  }

  /// A handler does not learn how its transaction ends, so the write has an unknown outcome.
  /// [FinalRead] compares the output with the input.
  private static NewRecord<byte[], byte[]> copy(
      Session session, StoredRecord<byte[], byte[]> record) {
    Recording recording = session.recording();
    long invokedNs = System.nanoTime();
    int process = recording.nextProcess();
    int key = session.keys().of(Keys.OWN_PIPE_OUT, record.partition());
    long value = Payload.value(process, 0);
    recording.copied(value, read(session, record));
    recording.addUnobserved(
        process, invokedNs, Work.transaction(Mop.Write.of(key, value, Mop.UNKNOWN)));
    return NewRecord.<byte[], byte[]>of(null, new Payload(session.run(), key, value).encode())
        .withPartition(record.partition());
  }
}
