package io.millrace.scenarios.queue;

import io.millrace.checker.queue.Message;
import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Host;
import io.millrace.scenarios.queue.QueueSetup.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Produces bursts of records to the queue, with Millrace's own client. Most have a key, and some a
/// delivery time.
record QueueProducer(Client client, Host host, QueueSetup setup, QueueWitness witness) {
  private static final int KEYS = 8;
  private static final int MAX_BURST = 10;
  private static final int MAX_PAUSE_MS = 600;
  private static final int MAX_DELAY_MS = 3_000;
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(3);

  private record Planned(int partition, Message message) {}

  /// Aborts a transaction on purpose.
  private static final class GivenUp extends Exception {
    private static final long serialVersionUID = 1L;
  }

  void run(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      for (Planned each : burst()) {
        var _ = topic().sendAsync(record(each)).thenRun(() -> note(each));
      }
      pause();
    }
    client.close();
  }

  void runTransactions(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      try (Transactions transactions = client.transactions("transactions", TRANSACTION_TIMEOUT)) {
        while (!stopped.getAsBoolean()) {
          transact(transactions);
          pause();
        }
      } catch (ClientException e) {
        // The outcome is unknown, and another producer takes over.
        pause();
      }
    }
    client.close();
  }

  private void transact(Transactions transactions) throws InterruptedException {
    List<Planned> burst = burst();
    try {
      transactions.run(
          transaction -> {
            for (Planned each : burst) {
              var _ = transaction.send(topic(), record(each));
            }
            pause();
            if (host.entropy().nextInt(3) == 0) {
              throw new GivenUp();
            }
          });
      burst.forEach(this::note);
    } catch (GivenUp | ClientException.Aborted e) {
      // The final read shows which records the group may get.
    } catch (InterruptedException | ClientException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("a transaction failed in a way that no fault explains", e);
    }
  }

  private void note(Planned acknowledged) {
    witness.history.produced(acknowledged.partition(), acknowledged.message());
  }

  private void pause() throws InterruptedException {
    host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(MAX_PAUSE_MS)));
  }

  private Topic<String, String> topic() {
    return client.topic(QueueSetup.TOPIC, Format.text(), Format.text());
  }

  private List<Planned> burst() {
    List<Planned> burst = new ArrayList<>();
    for (int i = host.entropy().nextInt(MAX_BURST); i >= 0; i--) {
      int number = witness.nextNumber();
      int key = host.entropy().nextInt(KEYS + 1);
      Map<String, String> headers = new TreeMap<>(Map.of("trace", "t" + number));
      if (setup.has(Feature.DELIVERY_TIMES) && host.entropy().nextInt(4) == 0) {
        headers.put(
            Message.DELIVER_AT,
            Long.toString(witness.wallMs() + host.entropy().nextInt(MAX_DELAY_MS)));
      }
      burst.add(
          new Planned(
              host.entropy().nextInt(QueueSetup.PARTITIONS),
              new Message(key == KEYS ? null : "k" + key, Integer.toString(number), headers)));
    }
    return burst;
  }

  private static NewRecord<String, String> record(Planned planned) {
    Message message = planned.message();
    return NewRecord.<String, String>of(message.key(), message.value())
        .withPartition(planned.partition())
        .withHeaders(
            message.headers().entrySet().stream()
                .map(each -> Header.of(each.getKey(), each.getValue()))
                .toList());
  }
}
