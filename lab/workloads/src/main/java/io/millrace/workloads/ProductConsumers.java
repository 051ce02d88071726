package io.millrace.workloads;

import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Order;
import io.millrace.host.Host;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A group that handles each record at least once. Several handlers run at a time, and some are
/// slow or fail, so records finish out of order.
public final class ProductConsumers extends ProductGroup {
  private final Set<String> handled = ConcurrentHashMap.newKeySet();

  public ProductConsumers(String name, String topic, Recorder history) {
    super(name, topic, history);
  }

  @Override
  public Subscription start(Client client, Host host, Consumption<byte[], byte[]> consumption) {
    return consumption
        .order(host.entropy().nextInt(2) == 0 ? Order.PARTITION : Order.NONE)
        .concurrency(1 + host.entropy().nextInt(8))
        .start(record -> handle(host, record));
  }

  private void handle(Host host, StoredRecord<byte[], byte[]> record)
      throws InterruptedException, HandlerFailure {
    note(host, record);
    switch (chooseTrouble(host, 40)) {
      case 0 -> throw new HandlerFailure();
      case 1 -> host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(300)));
      default -> {}
    }
    handled.add(record.place());
  }

  @Override
  public void check(Client client, Host host, List<StoredRecord<byte[], byte[]>> input) {
    List<String> missing =
        input.stream().map(StoredRecord::place).filter(place -> !handled.contains(place)).toList();
    if (!missing.isEmpty()) {
      throw new AssertionError(
          "%s never handled %d records, such as %s"
              .formatted(name(), missing.size(), missing.getFirst()));
    }
  }
}
