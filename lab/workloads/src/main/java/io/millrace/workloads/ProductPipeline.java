package io.millrace.workloads;

import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// A group that writes the position of each input record to its output topics, exactly once. Some
/// handlers fail, which aborts their transaction.
public final class ProductPipeline extends ProductGroup {
  /// Begins the message of a failure in which the output does not match the input.
  public static final String NOT_EXACTLY_ONCE = "not exactly once";

  /// The timeout of the client's first transactions.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<Output> outputs;
  private final Flaw flaw;
  private boolean stalls;

  /// An output topic. If it has fewer partitions than the input, input partitions share one.
  public record Output(String topic, int partitions) {}

  /// A bug of the application, which the check has to find.
  public enum Flaw {
    NONE,
    /// The handler sends outside of its transaction, so an abort repeats records.
    SENDS_OUTSIDE,
    /// The handler returns when it fails, so records are lost.
    SWALLOWS_FAILURES
  }

  public ProductPipeline(
      String name, String topic, Recorder history, List<Output> outputs, Flaw flaw) {
    super(name, topic, history);
    this.outputs = outputs;
    this.flaw = flaw;
  }

  /// Makes the next handler outlast the timeout of its transaction.
  public void stall() {
    stalls = true;
  }

  @Override
  public Subscription start(Client client, Host host, Consumption<byte[], byte[]> consumption) {
    return consumption.startExactlyOnce(
        (record, transaction) -> handle(client, host, record, transaction));
  }

  private void handle(
      Client client, Host host, StoredRecord<byte[], byte[]> record, Transaction transaction)
      throws InterruptedException, HandlerFailure {
    note(host, record);
    for (Output output : outputs) {
      if (chooseTrouble(host, 8) == 0) {
        // Earlier records are sent meanwhile, so a transaction has several batches.
        host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(10)));
      }
      if (chooseTrouble(host, 60) == 0) {
        if (flaw == Flaw.SWALLOWS_FAILURES) {
          return;
        }
        throw new HandlerFailure();
      }
      NewRecord<String, String> copy =
          NewRecord.of(Integer.toString(record.partition()), record.place())
              .withPartition(record.partition() % output.partitions);
      if (flaw == Flaw.SENDS_OUTSIDE) {
        client.topic(output.topic).send(copy);
      } else {
        transaction.send(client.topic(output.topic), copy);
      }
    }
    if (stalls) {
      stalls = false;
      host.clock().sleep(TIMEOUT.plusMillis(host.entropy().nextInt(4_000)));
    }
  }

  @Override
  public void check(Client client, Host host, List<StoredRecord<byte[], byte[]>> input)
      throws InterruptedException {
    // The sorts are stable: they keep the order within each partition of the input.
    List<String> wanted =
        input.stream()
            .sorted(Comparator.comparingInt(StoredRecord::partition))
            .map(StoredRecord::place)
            .toList();
    for (Output output : outputs) {
      ProductReader.awaitStable(
          client,
          host,
          IntStream.range(0, output.partitions)
              .mapToObj(index -> new TopicPartition(output.topic, index))
              .toList());
      List<StoredRecord<String, String>> copies = new ArrayList<>();
      Calls.patiently(client.topic(output.topic).read()::untilEnd).forEach(copies::add);
      copies.sort(Comparator.comparingInt(ProductPipeline::source));
      for (StoredRecord<String, String> copy : copies) {
        if (copy.partition() != source(copy) % output.partitions) {
          throw new AssertionError(copy + " is in the wrong partition");
        }
      }
      requireEqual(
          output.topic, wanted, copies.stream().map(copy -> String.valueOf(copy.value())).toList());
    }
  }

  /// The partition of the input that a copy comes from.
  private static int source(StoredRecord<String, String> copy) {
    return Integer.parseInt(String.valueOf(copy.key()));
  }

  private static void requireEqual(String what, List<String> wanted, List<String> found) {
    int same = 0;
    while (same < Math.min(wanted.size(), found.size())
        && wanted.get(same).equals(found.get(same))) {
      same++;
    }
    if (same < Math.max(wanted.size(), found.size())) {
      throw new AssertionError(
          "%s: %s has %d records, not %d; from record %d on they are\n%s, not\n%s"
              .formatted(
                  NOT_EXACTLY_ONCE,
                  what,
                  found.size(),
                  wanted.size(),
                  same,
                  found.subList(same, Math.min(found.size(), same + 5)),
                  wanted.subList(same, Math.min(wanted.size(), same + 5))));
    }
  }
}
