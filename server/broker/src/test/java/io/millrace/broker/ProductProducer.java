package io.millrace.broker;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/// Produces with Millrace's own client, many records at a time. Each record's result goes into the
/// history, and the records of one partition must keep their order.
final class ProductProducer {
  private final Client client;
  private final ClusterHistory history;
  private final Host host;

  /// A record that was sent, as an operation of its own.
  private record Sent(int key, int process, Work work, CompletableFuture<Receipt> receipt) {}

  ProductProducer(Client client, Host host, ClusterHistory history) {
    this.client = client;
    this.host = host;
    this.history = history;
  }

  void run(BooleanSupplier stopped) throws InterruptedException {
    run(stopped, 120);
  }

  /// @param maxPauseMs between two bursts of records
  void run(BooleanSupplier stopped, int maxPauseMs) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      List<Sent> burst = new ArrayList<>();
      for (int i = 1 + host.entropy().nextInt(12); i > 0; i--) {
        burst.add(send(host.entropy().nextInt(history.keyCount())));
        if (host.entropy().nextInt(4) == 0) {
          host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(20)));
        }
      }
      TreeMap<Integer, Long> last = new TreeMap<>();
      for (Sent sent : burst) {
        finish(sent, last);
      }
      host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(maxPauseMs)));
    }
    client.close();
  }

  private Sent send(int key) {
    long value = history.newValue();
    int process = history.newProcess();
    Work work = work(Mop.Write.of(key, value, Mop.UNKNOWN));
    history.invoke(process, work);
    TopicPartition partition = history.partition(key);
    Topic<byte[], byte[]> topic = client.topic(partition.topic(), Format.bytes(), Format.bytes());
    NewRecord<byte[], byte[]> record =
        NewRecord.<byte[], byte[]>of(null, ClusterHistory.payload(key, value))
            .withPartition(partition.partition());
    return new Sent(key, process, work, topic.sendAsync(record));
  }

  private static Work work(Mop write) {
    return new Work(List.of(write), false, true, List.of());
  }

  private void finish(Sent sent, Map<Integer, Long> last) {
    try {
      long offset = sent.receipt.join().offset();
      Mop.Write wanted = (Mop.Write) sent.work.mops().getFirst();
      history.complete(
          sent.process, Event.Type.OK, work(Mop.Write.of(sent.key, wanted.value(), offset)));
      Long before = offset < 0 ? null : last.put(sent.key, offset);
      if (before != null && before >= offset) {
        throw new AssertionError(
            "%s: a record at %d was sent before the one at %d"
                .formatted(history.partition(sent.key), before, offset));
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof ClientException.TimedOut late)) {
        throw new AssertionError("a record that no fault explains has failed", e);
      }
      Event.Type type = late.mayHaveHappened() ? Event.Type.INFO : Event.Type.FAIL;
      history.complete(sent.process, type, sent.work);
    }
  }
}
